/** The deliverability part of `mailscout check DOMAIN`. */
import { execFile } from 'node:child_process'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { expect, test } from 'vitest'
import { systemRuntime as runtime } from '../../../common/runtime.ts'
import type { CheckResult } from '../../../common/wire/deliverability.ts'
import { withDeliverability } from '../../../probe/cli/output.ts'
import { runCheck } from '../../../probe/cli/run.ts'
import { type Table, testResolver } from '../../support/servers/resolver.ts'

/** No host has an address, so nothing is contacted. */
const domain: Table = {
  'acme.test': { MX: ['0 .'], TXT: ['v=spf1 -all', 'v=spf1 mx -all'] },
  's1._domainkey.esp.test': { TXT: ['v=DKIM1; p='] },
  '*.192.key.zen.dq.spamhaus.net': { A: ['127.0.0.3'] },
  '2.0.0.127.key.zen.dq.spamhaus.net': { A: ['127.0.0.2'] },
}

async function check(line: string, terminal: { columns?: number } = {}) {
  await using resolver = await testResolver(domain)
  const environment = { MAILSCOUT_DNS: resolver.address }
  const promptPassword = async () => undefined
  return await runCheck(line.split(' '), {
    runtime,
    environment,
    hostname: 'nagios.test',
    promptPassword,
    ...terminal,
  })
}

test('says what is wrong, who rejects mail and what to change', async () => {
  const { output } = await check('me@acme.test')
  expect(output).toMatch(/SPF record +WARNING +acme.test has 2 SPF.*\n.*Gmail.*\n +Fix: Merge the records/)
  expect(output).toMatch(/DMARC record advice /)
  expect(output).not.toMatch(/Blocklist|DKIM key/)
  expect((await check('acme.test --services-only')).output).not.toContain('SPF')
  expect((await check('other.test')).output).toMatch(/Deliverability\n {2}other.test does not exist in DNS.$/)
})

test('a terminal gets a table that fits, and the verdict last', async () => {
  const piped = await check('acme.test')
  const shown = await check('acme.test', { columns: 70 })
  const [table = ''] = shown.output.split('\n\n')
  expect(table).toMatch(/^Check +Status +Result\n.*SPF record +WARNING +acme.test has 2 SPF/s)
  expect(Math.max(...table.split('\n').map((line) => line.length))).toBeLessThanOrEqual(70)
  expect([shown.output.split('\n').at(-1), shown.exitCode]).toEqual([
    piped.output.split('\n')[0],
    piped.exitCode,
  ])
})

test('checks the given keys and lists, and prints no access key', async () => {
  const list = '--ip 192.0.2.1 --blocklist KEY.zen.dq.spamhaus.net'
  const { output } = await check(`acme.test --json --dkim s1,s1._domainkey.esp.test ${list}`)
  expect(output).not.toMatch(/key\.zen/i)
  const { checks, records } = JSON.parse(output).deliverability
  expect(checks.filter(({ subject }: CheckResult) => subject !== '')).toMatchObject([
    { subject: 's1._domainkey.acme.test', status: 'advice' },
    { subject: 's1._domainkey.esp.test', status: 'advice', detail: expect.stringContaining('revoked') },
    { subject: '192.0.2.1 zen.dq.spamhaus.net', status: 'bad', code: 'listed', fix: expect.any(String) },
  ])
  expect(records).toContainEqual({ kind: 'mx', name: 'acme.test', values: ['0 .'] })
})

test.each([
  ['OK', 'bad', 'spf_duplicate', 'WARNING'],
  ['CRITICAL', 'bad', 'spf_duplicate', 'CRITICAL'],
  ['OK', 'bad', 'mta_sts_testing_fails', 'OK'],
  ['OK', 'absent', 'spf_missing', 'OK'],
  ['OK', 'unknown', 'blocklist_unusable', 'OK'],
] as const)('services that are %s and a check that is %s with %s are %s', (before, status, code, after) => {
  const results = [{ check: 'spf' as const, subject: '', status, code, detail: 'Seen.' }]
  const services = { status: before, summary: 'acme.test:', services: [], notes: [] }
  expect(withDeliverability(services, { domain_id: '', results, records: [] }).status).toBe(after)
})

test.each([
  ['acme.test --dkim', '--dkim needs a value'],
  ['acme.test --dkim --json', '--dkim needs a value'],
  ['acme.test --dkim a/b', '--dkim must be'],
  ['acme.test --dkim 1,2,3,4,5,6,7,8,9', 'at most 8'],
  ['acme.test --ip 192.0.2.1', 'together'],
  ['acme.test --ip mx.acme.test --blocklist bl.test', '--ip must be'],
  ['acme.test --ip 192.0.2.1 --blocklist spamhaus', '--blocklist must be'],
  ['acme.test --ip 192.0.2.1 --blocklist 192.0.2.2', '--blocklist must be'],
  ['acme.test --ip 192.0.2.1 --blocklist a/b.zen.dq.spamhaus.net', '--blocklist must be'],
  ['acme.test --ip 192.0.2.1 --blocklist list.dnswl.org', 'is an allow list'],
  ['acme.test --ip 192.0.2.1 --blocklist KEY.dbl.dq.spamhaus.net', 'lists domain names'],
  ['acme.test --ip 192.0.2.1 --blocklist dnsbl.sorbs.net', 'has been shut down'],
  ['acme.test --services-only --dkim s1', 'leaves out'],
  ['imap://acme.test --dkim s1', 'need a domain'],
])('%s is a usage error', async (line, message) => {
  expect(await check(line)).toEqual({ exitCode: 3, output: expect.stringContaining(message) })
})

test.each([
  ['imap://acme.test', []],
  ['acme.test', ['mailauth']],
])('of mailauth and the schema library, %s loads %j', async (target, expected) => {
  await using resolver = await testResolver(domain)
  const hook = `import { registerHooks } from 'node:module'
    registerHooks({ load: (url, context, next) => (console.error(url), next(url, context)) })`
  const cli = join(import.meta.dirname, '../../../bin/cli.ts')
  const text = ['--import', `data:text/javascript,${encodeURIComponent(hook)}`, cli, 'check', target]
  const env = { ...process.env, MAILSCOUT_DNS: resolver.address, NODE_USE_SYSTEM_CA: '1' }
  const { stderr } = await promisify(execFile)(process.execPath, text, { env }).catch((error) => error)
  expect(stderr).toContain('probe/cli/run.ts')
  expect(['mailauth', 'typebox'].filter((name) => stderr.includes(`node_modules/${name}/`))).toEqual(expected)
})
