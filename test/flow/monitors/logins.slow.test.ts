/**
 * A coordinator, its probes and a mailbox that echoes its input. The password must reach only the mailbox.
 */

import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { noProxies } from '../../../common/http/proxies.ts'
import { systemRuntime } from '../../../common/runtime.ts'
import { createKeyPair } from '../../../common/wire/keys.ts'
import { oldestVersion } from '../../../common/wire/versions.ts'
import { type RunningCoordinator, startCoordinator } from '../../../coordinator/app.ts'
import { runRotation } from '../../../coordinator/commands/rotate-secrets.ts'
import { readCoordinatorConfig } from '../../../coordinator/config.ts'
import { freePort } from '../../../demo/free-port.ts'
import { type RunningProbe, startProbe } from '../../../probe/app.ts'
import { readProbeConfig } from '../../../probe/config.ts'
import { createCoordination } from '../../../probe/link/coordination.ts'
import { enrol } from '../../../probe/link/enrol.ts'
import { openStore } from '../../../probe/store.ts'
import type { Json } from '../../support/coordinator/api.ts'
import { everyRow, freshDatabase, type TestDatabase } from '../../support/database/database.ts'
import { DatabaseRelay } from '../../support/database/relay.ts'
import { healthy, recordingLogger } from '../../support/probe/probe-parts.ts'
import { type ScriptServer, type Step, scriptServer } from '../../support/servers/smtp-script-server.ts'
import { variant } from '../../support/variant.ts'

const password = 'Tr0ub4dor "&" 3'
const token = Buffer.from(`\0scout\0${password}`).toString('base64')
const forms = [password, password.replaceAll('"', '\\"'), Buffer.from(password).toString('base64'), token]
const echo = forms.join(' ')

const greeting: Step = { say: `* OK [CAPABILITY IMAP4rev1 SASL-IR AUTH=PLAIN] ${echo}` }
const welcoming: Step[] = [
  greeting,
  { expect: /^a1 AUTHENTICATE PLAIN /, say: `a1 OK [CAPABILITY IMAP4rev1] ${echo}` },
  { expect: /^a2 EXAMINE "INBOX"/, say: `* 12 EXISTS\r\n* OK ${echo}\r\na2 OK ${echo}` },
]
const refusing: Step[] = [greeting, { expect: /^a1 AUTHENTICATE PLAIN /, say: `a1 NO ${echo} is wrong` }]

const { logger, lines, logged } = recordingLogger()
const operatorKey = 'operator-'.repeat(5)
const folder = mkdtempSync(join(tmpdir(), 'mailscout-logins-'))
let database: TestDatabase
let relay: DatabaseRelay
let port: number
let mailbox: ScriptServer
let coordinator: RunningCoordinator
let probe: RunningProbe
/** The coordinator's output, including SMS. */
let printed = ''

const coordinatorOptions = (settings: Record<string, string> = {}) => ({
  config: readCoordinatorConfig({
    PORT: String(port),
    HOST: '127.0.0.1',
    DATA_DIR: join(folder, 'coordinator'),
    DATABASE_URL: relay.url,
    MAILSCOUT_OPERATOR_KEY: operatorKey,
    MAILSCOUT_TRIAL: 'on',
    ...settings,
  }),
  runtime: systemRuntime,
  logger,
  write: (text: string) => {
    printed += text
  },
  onFatal: (error: Error) => {
    throw error
  },
})
const startAgain = async (settings?: Record<string, string>): Promise<void> => {
  await coordinator?.stop()
  coordinator = await startCoordinator(coordinatorOptions(settings))
}
const startOurProbe = async (enrolmentToken = ''): Promise<void> => {
  const config = readProbeConfig({
    MAILSCOUT_COORDINATORS: `ws://127.0.0.1:${port}/probe`,
    MAILSCOUT_ENROLMENT_TOKEN: enrolmentToken,
    MAILSCOUT_RETURN_ADDRESS: 'rt@eu.probe.example',
    MAILSCOUT_INBOX: 'smtp://127.0.0.1:0',
    MAILSCOUT_ALLOW_TARGETS: '127.0.0.0/8',
    MAILSCOUT_DNS: '127.0.0.1:1',
    MAILSCOUT_NTP: 'off',
    DATA_DIR: join(folder, 'probe'),
  })
  probe = await startProbe({ config, runtime: systemRuntime, logger, signal: new AbortController().signal })
}

beforeAll(async () => {
  database = await freshDatabase()
  relay = await DatabaseRelay.before(database.address, null)
  port = await freePort()
  mailbox = await scriptServer(welcoming, refusing)
  await startAgain()
})
afterAll(async () => {
  await probe?.stop()
  await coordinator?.stop()
  await mailbox?.[Symbol.asyncDispose]()
  relay?.close()
  await database?.drop()
  rmSync(folder, { recursive: true, force: true })
})

const headers = { authorization: `Bearer ${operatorKey}`, 'content-type': 'application/json' }
async function api(path: string, body?: object): Promise<Json> {
  const how = body === undefined ? {} : { method: 'POST', body: JSON.stringify(body) }
  return await (await fetch(`http://127.0.0.1:${port}/v1/${path}`, { headers, ...how })).json()
}

/** Records the event stream, with a way to wait for text in it. */
async function listen() {
  const abort = new AbortController()
  const response = await fetch(`http://127.0.0.1:${port}/v1/stream`, { headers, signal: abort.signal })
  const reader = (response.body as ReadableStream<Uint8Array>).getReader()
  const stream = {
    told: '',
    async until(text: RegExp): Promise<void> {
      while (!text.test(stream.told)) {
        const { value, done } = await reader.read()
        if (done) throw new Error(`The stream ended without ${text}`)
        stream.told += Buffer.from(value).toString()
      }
    },
    close: () => abort.abort(),
  }
  return stream
}

const filesIn = (directory: string): string =>
  readdirSync(directory, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => readFileSync(join(entry.parentPath, entry.name), 'latin1'))
    .join('\n')

async function createMonitor(): Promise<Json> {
  const level = { vantages: 1, quorum: 1, period_min_s: 1, mode: 'seed', channels: ['sms'], sms_per_day: 99 }
  await api('service-levels', { name: 'logins', ...level })
  const { id: customer_id } = await api('customers', { name: 'Acme', service_level: 'logins' })
  const methods = [{ kind: 'sms', address: '+61412345678' }]
  const contact = await api('contacts', { customer_id, name: 'Ann', methods })
  const steps = [{ after_s: 0, contact_ids: [contact.id] }]
  const policy = await api('escalation-policies', { customer_id, name: 'Wake', steps, repeat: 0 })
  return await api('monitors', {
    customer_id,
    name: 'Mailbox',
    kind: 'imap',
    target: {
      host: '127.0.0.1',
      port: mailbox.port,
      tls: 'none',
      verify_tls: false,
      auth: { user: 'scout', password },
    },
    period_s: 86_400,
    timeout_s: 20,
    slow_s: 10,
    retest_wait_s: 1,
    hard_confirm_s: 0,
    escalation_policy_id: policy.id,
  })
}

test('a password reaches only the mailbox, whatever the mailbox responds', async () => {
  const stream = await listen()
  const { enrolment_token } = await api('probes', { name: 'eu-1', region: 'eu' })
  await startOurProbe(enrolment_token)
  const monitor = await createMonitor()
  // The hourly route check gets no password, so it could not redact the one in this mailbox's greeting.
  await database.admin`update route_surveys set due_at = now() + interval '1 day'`
  await stream.until(/"decision":"up"/)
  expect(mailbox.received).toContain(`a1 AUTHENTICATE PLAIN ${token}`)

  await api(`monitors/${monitor.id}/test`, {})
  await stream.until(/"decision":"down"/)
  await stream.until(/"kind":"down".*"state":"accepted"/)
  stream.close()
  const results = await api(`monitors/${monitor.id}/results`)
  expect(results.data[0]).toMatchObject({ outcome: 'auth' })
  const incidents = await api('incidents')
  const events = await api(`incidents/${incidents.data[0].id}/events`)
  const answers = [monitor, results, incidents, events, await api('pages'), await api('audit-log')]
  const places = {
    answers: JSON.stringify(answers),
    stream: stream.told,
    printed,
    log: JSON.stringify(lines),
    database: await everyRow(database.admin),
    files: filesIn(folder),
  }
  for (const [place, text] of Object.entries(places)) {
    expect(text.length, place).toBeGreaterThan(100)
    for (const form of ['Tr0ub4dor', token.slice(0, 12), ...forms]) expect(text, place).not.toContain(form)
  }
})

const secretOf = async (): Promise<string> => {
  const [row] = await database.admin<{ id: string }[]>`select id from secrets`
  return row?.id ?? ''
}

test('a probe gets only the passwords that its assignments name', async () => {
  const { enrolment_token: token } = await api('probes', { name: 'us-1', region: 'us' })
  const coordinators = [`ws://127.0.0.1:${port}/probe`]
  const dataDir = join(folder, 'curious')
  const common = { runtime: systemRuntime, coordinators, proxies: noProxies, version: oldestVersion, logger }
  const identity = await enrol({
    ...common,
    token,
    dataDir,
    keyPair: createKeyPair(),
    returnAddress: 'rt@us.probe.example',
    signal: new AbortController().signal,
  })
  const store = openStore(':memory:')
  const curious = await createCoordination({
    ...common,
    config: { coordinators, allowTargets: [], dataDir },
    identity,
    store,
  })
  curious.start({
    health: () => healthy,
    onJob: () => {},
    discover: () => Promise.reject(),
    checkDomain: () => Promise.reject(),
  })
  await expect(curious.passwordOf(await secretOf(), 30_000)).rejects.toMatchObject({
    code: 'NOT_READY',
    message: 'The password of this login has been replaced or deleted.',
  })
  await curious.stop()
  store.close()
})

variant(
  'a wrong key does not stop the coordinator: its log and the test show the error, and setting both keys fixes it',
  async () => {
    const { data } = await api('monitors')
    const testNow = async () => {
      const stream = await listen()
      await api(`monitors/${data[0].id}/test`, {})
      await stream.until(/event: result\n/)
      stream.close()
      return (await api(`monitors/${data[0].id}/results`)).data[0]
    }
    const newKey = 'new key '.repeat(5).replaceAll(' ', '-')
    await probe.stop()
    await startAgain({ MAILSCOUT_SECRET_KEY: newKey })
    expect(await logged('SECRET_UNREADABLE')).toMatchObject({
      level: 50,
      msg: expect.stringMatching(/monitors cannot log in: .*: 1\. .*backup/),
    })
    const { items } = await api('readiness')
    expect(items.find(({ id }: { id: string }) => id === 'passwords')).toMatchObject({ status: 'failing' })
    await startOurProbe()
    expect(await testNow()).toMatchObject({
      outcome: 'not_run',
      detail: { reason: expect.stringContaining('cannot decrypt the password') },
    })

    const oldKey = readFileSync(join(folder, 'coordinator/keys/secrets.key'), 'utf8').trim()
    await runRotation(coordinatorOptions({ MAILSCOUT_SECRET_KEY: `${newKey},${oldKey}` }))
    expect(printed).toContain('Passwords re-encrypted: 1.')
    await probe.stop()
    await startOurProbe()
    expect(await testNow()).toMatchObject({ outcome: 'auth' })
  },
)
