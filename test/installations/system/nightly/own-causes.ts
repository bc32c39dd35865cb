/** Causes on our own side that several monitors share. The reference server is dead throughout. */
import assert from 'node:assert/strict'
import { before, describe, test } from 'node:test'
import { useLab } from '../lab/current.ts'
import { type Fleet, startFleet } from '../lab/fleet.ts'
import type { MailHost } from '../lab/mail-host.ts'
import { never } from '../lab/until.ts'
import type { Watched } from '../lab/watched.ts'

const lab = useLab()
const withinMs = 240_000
const downs = (watched: Watched) => watched.sms().filter(({ text }) => /^(MAYBE |WAS )?DOWN/.test(text))

describe('two probes with their own inboxes, one with an account, and a dead reference server', () => {
  let fleet: Fleet
  let server: MailHost
  before(async () => {
    server = await lab.addCustomer('strict')
    await (await lab.addCustomer('dead')).stop()
    const sendings = { ams: 'own inbox', nyc: 'relay', syd: 'own inbox' } as const
    fleet = await startFleet(lab, sendings, { MAILSCOUT_REFERENCES: 'scout@dead.test' })
  })

  async function expectDown(watched: Watched): Promise<void> {
    const { detection_bound_s } = await watched.monitor()
    const { text } = await watched.until('an alert', detection_bound_s * 1000, () => downs(watched)[0])
    assert.match(text, /^DOWN /)
  }

  test("no probe greets with its provider's domain", async () => {
    server.refuse('550 5.1.1 Unknown', 'nobody')
    const watched = await fleet.watch('greeted', server, 'smtp', { address: 'nobody@strict.test' })
    const names = () => new Set(server.log().match(/(?<=helo=<)[^>]+/g))
    await watched.until('three greetings', withinMs, () => names().size === 3)
    assert.deepEqual(
      [...names()].filter((name) => name.includes('nycmail')),
      [],
    )
    assert.ok(names().has('ams.probe.test'))
    await fleet.api.delete(`/v1/monitors/${watched.id}`)
  })

  test('lost mail is a DOWN in the stated time', async () => {
    const watched = await fleet.watchRoundTrip('lost', server)
    await watched.awaitUp(withinMs)
    await watched.until(
      'a stated time',
      withinMs,
      async () => (await watched.monitor()).detection_bound_now_s,
    )
    server.discard('lost')
    await expectDown(watched)
    await fleet.api.delete(`/v1/monitors/${watched.id}`)
  })

  test("after the account's password has expired, its monitor moves, and a later outage is a DOWN", async () => {
    const regionsOf = async (watched: Watched) =>
      (await watched.monitor()).verdicts.map(({ region }) => region)
    let watched: Watched
    for (let number = 0; ; number++) {
      watched = await fleet.watchRoundTrip(`moved${number}`, server, { vantages: 2 })
      await watched.awaitUp(withinMs, 2)
      if ((await regionsOf(watched)).includes('nyc')) break
      await fleet.api.delete(`/v1/monitors/${watched.id}`)
    }
    fleet.locations[1]?.provider?.dovecot.setPassword('probe', 'another')
    await watched.until('the move', withinMs, async () => (await regionsOf(watched)).join() === 'ams,syd')
    server.discard(watched.user)
    await expectDown(watched)
    await fleet.api.delete(`/v1/monitors/${watched.id}`)
  })

  test('a vanished zone of return domains is no DOWN, although the server rejects the senders', async () => {
    // With the default delay after a rejection, because a probe looks its domain up only once a minute.
    const watched = await fleet.watchRoundTrip('verified', server, { vantages: 2, hard_confirm_s: 180 })
    await watched.awaitUp(withinMs, 2)
    server.refuse('reject_unknown_sender_domain', 'verified')
    await lab.dns.remove('ams.probe.test', 'syd.probe.test')
    await watched.until('void failures', withinMs, async () => {
      const { verdicts } = await watched.monitor()
      return verdicts.length === 2 && verdicts.every(({ reason }) => reason === 'probe_broken')
    })
    await never('a DOWN', () => downs(watched).length > 0, 200_000)
  })
})
