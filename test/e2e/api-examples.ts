/** Runs the API examples of the README and of the guides to onboarding and forwards against the demo. */
import { execFile, spawnSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { beforeAll, expect, onTestFinished, test } from 'vitest'
import { checkout } from '../support/checkout.ts'
import type { Demo } from '../support/coordinator/demo.ts'
import { makeCertificate } from '../support/servers/certificate.ts'
import { createDovecot, whyNoDovecot } from '../support/servers/dovecot.ts'

const blocksOf = (page: string, language: string): string[] =>
  [...readFileSync(join(checkout, page), 'utf8').matchAll(/```(\w+)\n(.*?)```/gs)].flatMap(
    ([, its, text = '']) => (its === language ? text : []),
  )

/** Without the line in which readers enter their own address and key. */
const examplesOf = (page: string): string[] =>
  blocksOf(page, 'sh')
    .filter((block) => /\bapi |curl "\$URL/.test(block))
    .map((block) => block.replace(/^URL=.*\n/m, ''))

const hasJq = spawnSync('jq', ['--version']).status === 0
const certificate = makeCertificate('localhost')

export const lacksTools = !hasJq || certificate === undefined || whyNoDovecot() !== undefined

/** The examples add customers and monitors to the demo. */
export function testApiExamples(runningDemo: () => Demo): void {
  let demo: Demo
  beforeAll(() => {
    demo = runningDemo()
  })

  /** Any response that is an error ends the script. */
  async function run(examples: readonly string[], variables: Record<string, string> = {}): Promise<string> {
    const [defineApi = ''] = /^api\(\).*$/m.exec(blocksOf('docs/reference/api.md', 'sh').join('')) ?? []
    const strict = 'set -euo pipefail; curl() { command curl --noproxy "*" --fail-with-body "$@" && echo; }'
    const { stdout } = await promisify(execFile)(
      'bash',
      ['-c', [strict, defineApi, ...examples].join('\n')],
      {
        env: { PATH: process.env.PATH, URL: demo.url, KEY: demo.operatorKey, ...variables },
      },
    )
    return stdout
  }

  test("of the README give the command for a probe's host, and the gateway's answer", async () => {
    const printed = await run(examplesOf('README.md'))
    expect(printed).toMatch(/^MAILSCOUT_ENROLMENT_TOKEN=mse1\..*\/probe\/install\.sh/)
    expect(printed).toContain('printed on the terminal')
  })

  test('of the guide to onboarding give the response that it shows', async () => {
    const page = 'docs/providers/billing.md'
    const [onboarding = '', ...others] = examplesOf(page)
    const shown = JSON.parse(blocksOf(page, 'json')[0] ?? '')
    shown.monitors[0].locations = ['frankfurt', 'sydney', 'virginia']
    expect(JSON.parse(await run([onboarding]))).toEqual(shown)
    const forCommand = onboarding.replace(/\| jq .*/, "| jq -r '.monitors[].responder_command'")
    expect(await run([forCommand])).toContain('--address scout@acme.example')
    expect(await run(others)).toContain('Invoice 114 is overdue.')
  })

  test('of the guide to forwards save a mailbox, and give the address to forward to', async () => {
    if (certificate === undefined) return
    const dovecot = await createDovecot(certificate)
    onTestFinished(() => dovecot[Symbol.asyncDispose]())
    await dovecot.start()
    const login = JSON.stringify({
      password: dovecot.password,
      imap: { host: 'localhost', port: dovecot.imapsPort },
      ca: certificate.cert,
    }).slice(1, -1)
    const [monitor = '', mailbox = '', ...others] = examplesOf('docs/testing/forward.md')
    const { id } = await demo.api.post<{ id: string }>('/v1/customers', {
      name: 'Forwarding',
      service_level: 'standard',
    })
    const saving = mailbox.replace('"password": "…", "imap": {"host": "imap.operator.example"}', () => login)
    expect(await run([saving, monitor, ...others], { CUSTOMER: id })).toMatch(
      /^forwards\+\w{15}@operator\.example$/m,
    )
  })
}
