/**
 * Replacing the root key by docs/operation/backups.md: `mailscout serve`, two more probes, a reference server, and
 * two mail servers, whose responders are updated before and long after the probes.
 */
import assert from 'node:assert/strict'
import { join } from 'node:path'
import { after, before, describe, test } from 'node:test'
import { type KeyPair, loadOrCreateKeyPair } from '../../../../common/wire/keys.ts'
import { useLab } from '../lab/current.ts'
import { forgeTestMail } from '../lab/forgery.ts'
import { sendMail } from '../lab/mail.ts'
import { type OwnKeysInstallation, startOwnKeysInstallation } from '../lab/own-keys.ts'
import { until } from '../lab/until.ts'
import type { Watched } from '../lab/watched.ts'

const lab = useLab()
const withinMs = 120_000

describe('a leaked root key', () => {
  let world: OwnKeysInstallation
  let early: Watched
  let late: Watched
  let leaked: KeyPair
  let printed: string
  let newKey: string
  /** Tests that the probes ran while the coordinator was stopped. */
  let unsent: string[]
  before(async () => {
    world = await startOwnKeysInstallation(lab)
    early = await world.watch('early')
    late = await world.watch('late')
    leaked = loadOrCreateKeyPair(join(world.dataDir, 'keys/root.pem'))
  })
  after(() => world?.stop())

  let hasFailed = false
  /** Each step builds on the previous one, so the rest do not run after a failure. */
  const step = (name: string, work: () => Promise<void>) =>
    test(name, async () => {
      assert.ok(!hasFailed, 'an earlier step has failed')
      hasFailed = true
      await work()
      hasFailed = false
    })

  /** What the responder logs about a message that was signed under the leaked key. */
  async function fateOfLeaked(watched: Watched) {
    const known = watched.journal().length
    const from = world.returnAddress
    const { tid, raw } = forgeTestMail({ root: leaked, from, to: watched.address })
    assert.ok((await sendMail(lab.host('infra'), { from, to: watched.address, raw })).ok)
    const isAboutIt = (entry: { tid?: string; reason?: string }) =>
      entry.tid === tid || entry.reason === 'not_genuine'
    const entry = () => watched.journal().slice(known).find(isAboutIt)
    const { msg, reason } = await until("the responder's decision", entry, { withinMs })
    return reason ?? msg
  }

  const lostBy = async (watched: Watched, sinceMs: number, region: string) =>
    (await watched.results()).filter(
      (one) => one.region === region && one.outcome === 'timeout' && Date.parse(one.started_at) >= sinceMs,
    ).length
  const openWarnings = async ({ id }: Watched) =>
    (
      await world.api.list<{ kind: string; text: string; closed_at: string | null }>(
        `/v1/findings?monitor_id=${id}`,
      )
    ).filter(({ kind, closed_at }) => kind === 'responder_outdated' && closed_at === null)
  const probeIds = async () => (await world.api.list<{ id: string }>('/v1/probes')).map(({ id }) => id)

  step('is obeyed by the responders', async () => {
    await Promise.all([early.awaitUp(), late.awaitUp()])
    assert.equal(await fateOfLeaked(early), 'answered')
  })

  step('is replaced by one command, which makes the round trips pending with a warning', async () => {
    await world.serve.stop()
    const known = late.journal().length
    const answeredSince = () =>
      late
        .journal()
        .slice(known)
        .flatMap(({ tid }) => tid ?? [])
    await until('tests without a coordinator', () => answeredSince().length >= 2, { withinMs })
    unsent = answeredSince()
    printed = await world.command('replace-root-key')
    newKey = /The new root key is (\S+)/.exec(printed)?.[1] ?? assert.fail(printed)
    await world.serve.start().awaitLog(/Mailscout is running/, withinMs)
    for (const watched of [early, late]) {
      assert.equal((await watched.monitor()).decision, 'pending')
      const { text } = await watched.until(
        'a warning',
        withinMs,
        async () => (await openWarnings(watched))[0],
      )
      const { install } = await world.api.get<{ install: string }>(`/v1/monitors/${watched.id}/responder`)
      for (const advice of [text, install])
        assert.match(advice, new RegExp(`--root-keys ${newKey}[\\s\\\\]+--replace-root-keys`))
    }
  })

  step('probes lose messages under the old key, then take a new token and keep their data', async () => {
    const before = await probeIds()
    await world.trustOnly(newKey, 'reference')
    await world.trustOnly(newKey, early)
    const updatedMs = Date.now()
    // Enough for each, whatever its phase, to lose a test and its re-test: an outage, if they counted.
    const ignored = () => early.journal().filter(({ reason }) => reason === 'not_genuine').length
    await early.until('messages under the old key', withinMs, () => ignored() >= 16)
    for (const [region, probe] of world.remotes) {
      const token = new RegExp(`${region}\\s+MAILSCOUT_ENROLMENT_TOKEN=(\\S+)`).exec(printed)?.[1] ?? ''
      await probe.stop()
      await probe.start({ MAILSCOUT_ENROLMENT_TOKEN: token }).awaitLog(/probe ready/, withinMs)
    }
    await early.awaitUp()
    assert.deepEqual(await probeIds(), before)
    for (const [region] of world.remotes) assert.ok((await lostBy(early, updatedMs, region)) > 0, region)
    const passed = (await late.results()).filter(({ outcome }) => outcome === 'ok').map(({ id }) => id)
    assert.deepEqual(
      unsent.filter((id) => !passed.includes(id)),
      [],
    )
  })

  step('a round trip whose responder has the old key stays pending, until its first reply', async () => {
    const sinceMs = Date.now()
    for (const region of ['local', ...world.remotes.keys()])
      await late.until(
        `two lost messages from ${region}`,
        withinMs,
        async () => (await lostBy(late, sinceMs, region)) >= 2,
      )
    assert.equal((await late.monitor()).decision, 'pending')
    assert.equal((await openWarnings(late)).length, 1)
    await world.trustOnly(newKey, late)
    await late.awaitUp()
    for (const watched of [early, late])
      await watched.until(
        'its warning to clear',
        withinMs,
        async () => (await openWarnings(watched)).length === 0,
      )
  })

  step('a message under the old key now gets no reply, and no customer got a DOWN', async () => {
    for (const watched of [early, late]) {
      assert.equal(await fateOfLeaked(watched), 'not_genuine')
      assert.deepEqual(
        (await watched.incidents()).filter(({ kind }) => kind === 'down'),
        [],
      )
      assert.deepEqual(
        watched.sms().filter(({ text }) => text.includes('DOWN')),
        [],
      )
    }
  })

  step('a real outage alerts again', async () => {
    lab.customer.discard(late.user)
    await late.until('a DOWN', withinMs, () => late.sms().some(({ text }) => text.startsWith('DOWN')))
  })
})
