/** A probe whose host sets no mail gets it all from the API. Each test builds on the one before. */
import assert from 'node:assert/strict'
import { globSync, rmSync } from 'node:fs'
import { before, describe, test } from 'node:test'
import type {
  ProbeMail,
  ProbeMailPreview,
  ProbeMailTest,
} from '../../../../coordinator/contract/fleet/probe-mail.ts'
import { patienceMs } from '../../../support/patience.ts'
import type { Probe, Result } from '../lab/api.ts'
import { useLab } from '../lab/current.ts'
import { type Fleet, startFleet } from '../lab/fleet.ts'
import { addMailProvider, type MailProvider } from '../lab/mail-provider.ts'
import { awaitPort, type Program } from '../lab/processes.ts'
import { until } from '../lab/until.ts'
import type { Watched } from '../lab/watched.ts'

const lab = useLab()
const { faults } = lab.network
const slow = { timeoutMs: 55_000 }
const inbox = (address = 'rt@nyc.probe.test') => ({ method: 'inbox', address })
const account = (password = 'app-password') => ({
  method: 'account',
  address: 'probe@post.test',
  password,
  smtp: { host: 'mail.post.test' },
  imap: { host: 'mail.post.test' },
  per_hour: 10_000,
})

describe('central mail settings', () => {
  let fleet: Fleet
  let provider: MailProvider
  let probe: Program
  let watched: Watched
  let path: string

  const shown = (what: string, fits: (mail: ProbeMail) => boolean) =>
    until(what, async () => fits(await fleet.api.get<ProbeMail>(path)), { withinMs: patienceMs })
  const addMx = (domain: string) => lab.dns.add({ domain, exchanger: `mx.${domain}`, host: lab.host('nyc') })
  const resultsHere = async () => (await watched.results()).filter(({ region }) => region === 'nyc')
  const resultSince = (sinceMs: number, fits: (result: Result) => boolean) =>
    watched.until('a result from nyc', 2 * patienceMs, async () =>
      (await resultsHere()).find((result) => Date.parse(result.started_at) >= sinceMs && fits(result)),
    )
  const nextPass = () => resultSince(Date.now(), ({ outcome }) => outcome === 'ok')

  async function failureOf(setting: object): Promise<string> {
    const { ok, steps } = await fleet.api.post<ProbeMailTest>(`${path}/test`, setting, slow)
    assert.equal(ok, false)
    return `${steps.at(-1)?.name}: ${steps.at(-1)?.detail}`
  }

  async function use(setting: { address: string }): Promise<void> {
    await fleet.api.put(path, setting, slow)
    await shown(
      'the switch',
      ({ is_pending, in_effect }) => !is_pending && in_effect.address === setting.address,
    )
  }

  async function takePort25(address: string): Promise<Program> {
    const script = `require('net').createServer().listen(25, '${address}', () => console.log('listens'))`
    const command = [process.execPath, '-e', script]
    const server = lab.programs.start({ name: `mta-${address}`, at: lab.host('nyc'), command })
    await server.awaitLog(/listens/)
    return server
  }

  before(async () => {
    provider = await addMailProvider(lab, 'post', { probe: 'app-password' })
    fleet = await startFleet(lab, { ams: 'own inbox', nyc: 'central' })
    probe = fleet.probes[1] ?? assert.fail()
    const probes = await fleet.api.list<Probe>('/v1/probes')
    path = `/v1/probes/${probes.find(({ region }) => region === 'nyc')?.id}/mail`
    await shown('its first report', ({ source }) => source === 'central')
  })

  test('a trial names a taken port 25, a missing MX, a wrong password and a blocked port', async () => {
    const at = lab.host('nyc')
    const exim = await takePort25('0.0.0.0')
    assert.match(await failureOf(inbox()), /^listener: Port 25 is already in use/)
    await exim.stop()
    assert.match(await failureOf(inbox()), /^mx: .*Publish an MX record for nyc\.probe\.test/)
    for (const { port, advice } of [
      { port: 993, advice: 'may be blocked' },
      { port: 587, advice: 'There is none to 465 either.* the hosting provider blocks these ports' },
    ]) {
      const undo = faults.dropOutbound(at, port)
      const failure = await failureOf(account()).finally(undo)
      assert.match(failure, new RegExp(`no connection to port ${port} .* ${advice}`))
    }
    assert.match(await failureOf(account('wrong')), /^mailbox: .*Check the user name and the password/)
    assert.equal((await fleet.api.get<ProbeMail>(path)).in_effect.method, 'none')
  })

  test('with outbound port 25 blocked, an own inbox passes only with a relay', async () => {
    await addMx('nyc.probe.test')
    await probe.stop()
    // It would remember that its peer has answered.
    for (const file of globSync(`${lab.directory}/probe-nyc/probe.sqlite*`)) rmSync(file)
    const undo = faults.dropOutbound(lab.host('nyc'), 25)
    try {
      await probe.start().awaitLog(/assignments applied/)
      assert.match(await failureOf(inbox()), /^port_25: Outbound port 25 seems blocked/)
      const relayed = { ...account(), ...inbox(), user: 'probe', imap: undefined }
      await use(relayed)
    } finally {
      undo()
    }
  })

  test('a mailbox can be used with direct sending', async () => {
    const direct = { ...account(), smtp: undefined, per_hour: undefined }
    await use(direct)
  })

  test('an own inbox gets replies beside a mail server on loopback', async () => {
    const exim = await until('a free port', () => takePort25('127.0.0.1').catch(() => false as const), {
      withinMs: patienceMs,
    })
    await use(inbox())
    watched = await fleet.watchRoundTrip('scout', lab.customer, {
      return_domains: ['probe.test', 'post.test'],
    })
    await fleet.api.patch(`/v1/monitors/${watched.id}`, {
      period_s: 5,
      open_period_s: 5,
      timeout_s: 40,
      slow_s: 39,
    })
    assert.equal((await nextPass()).detail.via, 'smtp')
    await exim.stop()
  })

  test('tests that run during two changes in a row still get their replies', async () => {
    const sentFrom = (address: string) =>
      watched.until(`a message from ${address}`, patienceMs, async () =>
        JSON.stringify(await lab.customer.held('scout')).includes(`"${address}"`),
      )
    lab.customer.hold('scout')
    await sentFrom(inbox().address)
    await use(account())
    await sentFrom(account().address)
    const secondChangeMs = Date.now()
    await use(inbox('second@nyc.probe.test'))
    const releasedMs = Date.now()
    await lab.customer.release('scout')
    await nextPass()
    await watched.until('the held replies at both former addresses', patienceMs, async () => {
      const held = (await resultsHere()).filter(
        ({ started_at, returned_at }) =>
          Date.parse(started_at) < secondChangeMs && Date.parse(returned_at ?? '') >= releasedMs,
      )
      return new Set(held.map(({ detail }) => detail.via)).size === 2
    })
    assert.deepEqual(
      (await resultsHere()).filter(({ outcome }) => outcome !== 'ok'),
      [],
    )
  })

  async function restartWithoutCoordinator(meanwhile: () => Promise<unknown>): Promise<number> {
    await probe.kill()
    const sinceMs = Date.now()
    const undo = faults.cut(lab.host('nyc'), lab.host('coordinator'))
    await probe.start({ LOG_LEVEL: 'debug' }).awaitLog(/probe ready/)
    await meanwhile().finally(undo)
    return sinceMs
  }

  test('after a restart without a coordinator, an own inbox works', async () => {
    const sinceMs = await restartWithoutCoordinator(async () => {
      await awaitPort(lab.host('nyc'), 25)
      await probe.awaitLog(/"outcome":"ok"/)
    })
    await resultSince(sinceMs, ({ outcome }) => outcome === 'ok')
  })

  test('an account has no password then, and its tests do not count until it reconnects', async () => {
    await use(account())
    const sinceMs = await restartWithoutCoordinator(() => probe.awaitLog(/"outcome":"not_run".*coordinator/))
    await resultSince(sinceMs, ({ outcome }) => outcome === 'ok')
  })

  test('a password that has become wrong is named, and the new one works at once', async () => {
    provider.dovecot.setPassword('probe', 'renewed')
    await shown('the problem', ({ problem }) => /did not accept the login/.test(problem ?? ''))
    await use(account('renewed'))
    await nextPass()
    await shown('its end', ({ problem }) => problem === null)
  })

  test('a domain that the responder does not know is announced, and gives no DOWN', async () => {
    await addMx('elsewhere.test')
    const setting = inbox('rt@elsewhere.test')
    const { data } = await fleet.api.post<ProbeMailPreview>(`${path}/preview`, setting)
    assert.partialDeepStrictEqual(data, [{ id: watched.id, needs_update: true, loses_quorum: false }])
    await fleet.api.patch(`/v1/monitors/${watched.id}`, { timeout_s: 10, slow_s: 9 })
    await use(setting)
    await watched.until('an abstention', 2 * patienceMs, async () =>
      (await watched.monitor()).verdicts.some(({ reason }) => reason === 'responder_not_updated'),
    )
    assert.deepEqual(await watched.incidents(), [])
  })
})
