/** Three locations without a reference server confirm the customer's outages, and none of their own. */
import assert from 'node:assert/strict'
import { before, describe, test } from 'node:test'
import { useLab } from './current.ts'
import type { Undo } from './faults.ts'
import { type Fleet, type Location, type Sending, startFleet } from './fleet.ts'
import type { MailHost } from './mail-host.ts'
import { never, until } from './until.ts'
import type { Watched } from './watched.ts'

const lab = useLab()
const { faults } = lab.network
const cuts = {
  uplink: ({ host }: Location) => faults.isolate(host),
  resolver: ({ host }: Location) => faults.cut(host, lab.host('infra')),
  'port 25': ({ host }: Location) => faults.dropOutbound(host, 25),
}
/** An interval, a test and its re-test. */
const twoFailuresMs = 60_000
const recoveryMs = 240_000

type Readiness = { status: string; items: { id: string; status: string; finding: string }[] }

export const ownInboxes = { ams: 'own inbox', nyc: 'own inbox', syd: 'own inbox' } as const
export const twoRelays = { ams: 'own inbox', nyc: 'relay', syd: 'relay' } as const

/** What is cut at which location. */
type Cuts = Record<string, keyof typeof cuts>

export function testFleet(sendings: Record<string, Sending>, rounds: Cuts[]): void {
  let fleet: Fleet
  let stopped: MailHost
  let monitors: Watched[]
  const downs = (watched: Watched) => watched.sms().filter(({ text }) => /^(MAYBE |WAS )?DOWN/.test(text))
  const allUp = () => Promise.all(monitors.map((watched) => watched.awaitUp(recoveryMs)))
  const statedMs = (watched: Watched) =>
    watched.until('all locations to count for the time to alert', recoveryMs, async () => {
      const { detection_bound_now_s, detection_bound_s } = await watched.monitor()
      return detection_bound_now_s === detection_bound_s && detection_bound_s * 1000
    })

  async function expectNoDown(undos: Undo[], forMs: number): Promise<void> {
    try {
      await never('a DOWN', () => monitors.flatMap(downs).length > 0, forMs)
    } finally {
      for (const undo of undos) undo()
    }
    // After the repair, a pass for one domain must not make the failures of the other count.
    await allUp()
    assert.deepEqual(monitors.flatMap(downs), [])
    for (const watched of monitors)
      assert.deepEqual(
        (await watched.incidents()).filter(({ kind }) => kind === 'down'),
        [],
      )
  }

  describe(`no reference server, and ${Object.values(sendings).join(', ')}`, () => {
    before(async () => {
      stopped = await lab.addCustomer('stopped')
      fleet = await startFleet(lab, sendings)
      monitors = [
        await fleet.watch('smtp', stopped, 'smtp', { host: stopped.hostname, port: 25 }),
        await fleet.watchRoundTrip('stopped', stopped),
        await fleet.watchRoundTrip('stuck', lab.customer),
        await fleet.watchRoundTrip('discarded', lab.customer),
      ]
      await allUp()
    })

    test('readiness is green, and every monitor states its time to alert', async () => {
      await Promise.all(monitors.map(statedMs))
      // The first request starts a worker process, which can take longer than a request may.
      const read = () => fleet.api.get<Readiness>('/v1/readiness')
      const { status, items } = await until('readiness', read, { withinMs: recoveryMs })
      assert.deepEqual(
        items.filter((item) => item.status !== 'ok'),
        [],
      )
      assert.equal(status, 'ok')
    })

    for (const round of rounds.map((one) => Object.entries(one)))
      test(`cutting ${round.map(([name, what]) => `${name}'s ${what}`).join(', ')} gives no DOWN`, () => {
        const undos = round.flatMap(([name, what]) =>
          fleet.locations.filter((one) => one.name === name).map(cuts[what]),
        )
        return expectNoDown(undos, twoFailuresMs)
      })

    test('cutting port 25 at all locations gives no DOWN', async () => {
      const forMs = Math.max(...(await Promise.all(monitors.map(statedMs))))
      await expectNoDown(fleet.locations.map(cuts['port 25']), forMs)
    })

    // All at once, so that no monitor that passes can vouch for the probes.
    test('a stopped server, a stuck queue and discarded mail each give DOWN in the stated time', async (t) => {
      const limitsMs = await Promise.all(monitors.map(statedMs))
      lab.customer.hold('stuck')
      lab.customer.discard('discarded')
      await stopped.stop()
      const startMs = performance.now()
      await Promise.all(
        monitors.map(async (watched, index) => {
          const limitMs = limitsMs[index] ?? 0
          const { text } = await watched.until('an alert', limitMs, () => downs(watched)[0])
          t.diagnostic(`${Math.round((performance.now() - startMs) / 1000)} of ${limitMs / 1000} s: ${text}`)
          assert.match(text, /^DOWN /)
        }),
      )
    })

    test('each location has checked itself, and left no message in a mailbox', async () => {
      for (const watched of monitors)
        await watched.until('three failures that count', recoveryMs, async () => {
          const { verdicts } = await watched.monitor()
          return verdicts.filter(({ reason }) => reason === 'failed').length === 3
        })
      for (const { provider } of fleet.locations)
        await until('an empty mailbox', () => !provider?.mails('probe').length, { withinMs: recoveryMs })
    })
  })
}
