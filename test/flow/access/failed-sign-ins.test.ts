/** The log of failed sign-ins, in both formats, as the real fail2ban reads it. */
import { execFile } from 'node:child_process'
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { createLogger } from '../../../common/log.ts'
import { systemRuntime } from '../../../common/runtime.ts'
import { plainLine } from '../../../common/terminal-log.ts'
import { startTestApi, type TestApi } from '../../support/coordinator/api.ts'
import { addPerson, enrol, password } from '../../support/coordinator/people.ts'

const fail2ban = '/usr/bin/fail2ban-regex'
const filter = join(import.meta.dirname, '../../../deploy/fail2ban/mailscout.conf')
const folder = mkdtempSync(join(tmpdir(), 'mailscout-fail2ban-'))

const lines: string[] = []
const logger = createLogger('coordinator', 'warn', undefined, { write: (line) => void lines.push(line) })
const failures = () => lines.map((line) => JSON.parse(line)).filter(({ msg }) => msg === 'sign-in failed')
const wrongKey = 'wrong-key-'.repeat(4)

let api: TestApi
const post = (client: string, path: string, body: object, headers = {}) =>
  api.as('')('POST', path, body, { 'x-forwarded-for': `198.51.100.66, ${client}`, ...headers })

beforeAll(async () => {
  api = await startTestApi({ logger, runtime: { ...systemRuntime, monotonicMs: () => 0 } })
  const { email, ask } = await addPerson(api, api.operator, { scope: 'operator' })
  await enrol(ask, Date.now())
  await post('192.0.2.1', '/session', { email, password: 'a wrong password' })
  await post('[2001:db8::2]:4711', '/session', { email: 'Secret@123', password })
  await post('192.0.2.3', '/session', { email, password, code: 'wrong' })
  await post('192.0.2.4', '/session', { key: wrongKey })
  await post('192.0.2.5', '/session', {}, { authorization: `Bearer ${wrongKey}` })
  await post('192.0.2.6', '/session', { link: 'wrong' }, { 'x-request-id': '198.51.100.66' })
  await post('192.0.2.7', '/session', { invitation: 'wrong', password })
  await post('192.0.2.8', '/session/invitation', { token: 'wrong' })
  await post('192.0.2.9', '/v1/customers', {}, { authorization: `Bearer ${wrongKey}` })
  // None of these is a wrong guess.
  await post('192.0.2.10', '/session', { email, password })
  await post('192.0.2.10', '/session', { key: api.operatorKey })
  await post('192.0.2.10', '/session', { email })
  await post('192.0.2.10', '/v1/customers', {}, { authorization: 'Basic YTpi' })
})
afterAll(async () => {
  await api?.stop()
  rmSync(folder, { recursive: true })
})

test('each wrong guess is logged with its client, and nothing that was typed', () => {
  expect(failures().map(({ client, method }) => `${client} ${method}`)).toEqual([
    '192.0.2.1 password',
    '2001:db8::2 password',
    '192.0.2.3 code',
    '192.0.2.4 key',
    '192.0.2.5 key',
    '192.0.2.6 link',
    '192.0.2.7 invitation',
    '192.0.2.8 invitation',
    '192.0.2.9 api',
  ])
  expect(lines.join('')).not.toMatch(/wrong|secret|horse|@|198\.51/i)
})

describe.skipIf(!existsSync(fail2ban))('fail2ban', () => {
  const guessers = ['192.0.2.1', '2001:db8::2', ...[3, 4, 5, 6, 7, 8].map((last) => `192.0.2.${last}`)]
  const inTerminal = (line: string) => plainLine({ ...JSON.parse(line), part: '' })
  const inSyslog = (line: string) => `Mar  2 08:15:04 host mailscout[71]: ${line}`

  async function banned(log: string[], options = ''): Promise<string[]> {
    writeFileSync(join(folder, 'log'), log.join(''))
    const { stdout } = await promisify(execFile)(fail2ban, [
      '-o',
      'ip',
      join(folder, 'log'),
      filter + options,
    ])
    return stdout.split('\n').filter(Boolean)
  }

  test('finds the clients in both formats, also with a prefix, and is not misled by quoted lines', async () => {
    const forged = lines[0]?.replace('192.0.2.1', '198.51.100.66') ?? ''
    for (const text of [forged, inTerminal(forged), inSyslog(forged), inSyslog(inTerminal(forged))]) {
      logger.warn({ name: text }, 'single sign-on failed')
      logger.warn(`a server said: \n${text}`.trimEnd())
      logger.warn(text.trimEnd())
    }
    const both = [...lines, ...lines.map(inTerminal)]
    expect(await banned([...both, ...both.map(inSyslog)])).toEqual(Array(4).fill(guessers).flat())
  })

  test('counts wrong API keys in aggressive mode', async () => {
    expect(await banned(lines, '[mode=aggressive]')).toEqual([...guessers, '192.0.2.9'])
  })
})

test('one client cannot fill the log', async () => {
  for (let count = 0; count < 40; count++) await post('192.0.2.11', '/session', { key: 'short' })
  expect(failures().filter(({ client }) => client === '192.0.2.11')).toHaveLength(30)
})
