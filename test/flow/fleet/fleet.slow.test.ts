/**
 * Fleet-wide rules on a real database: a mass outage holds alerts, a probe that fails for many monitors does
 * not vote, and past outages get one notification.
 */

import { afterEach, beforeEach, describe, expect, test } from 'vitest'
import { hourMs } from '../../../common/durations.ts'
import { showProbe } from '../../../coordinator/api/views.ts'
import { reviewFleet } from '../../../coordinator/flow/fleet/fleet.ts'
import { findProbe } from '../../../coordinator/store/fleet/probes.ts'
import { insertMaintenanceWindow } from '../../../coordinator/store/monitors/maintenance.ts'
import { passAlertTime } from '../../support/alerting/time.ts'
import { sendingThrough } from '../../support/coordinator/settings.ts'
import { freshDatabase, type TestDatabase } from '../../support/database/database.ts'
import { reviewAlerts, sendNextNotification } from '../../support/notifications/sending.ts'
import { copyMonitor } from '../../support/samples/copy-monitor.ts'
import { type KnownProbe, newId, WatchedMonitor } from '../../support/samples/watched-monitor.ts'

let own: TestDatabase
beforeEach(async () => {
  own = await freshDatabase()
})
afterEach(() => own?.drop())

const monitorOf = (name: string, options: Parameters<typeof WatchedMonitor.create>[1] = {}) =>
  WatchedMonitor.create(own, {
    ...options,
    settings: { name, target: { address: `scout@${name}.example` }, ...options.settings },
  })

describe('a mass outage', () => {
  const names = ['a', 'b', 'c', 'd', 'e', 'f']
  /** The monitors go down in sequence. */
  const allDown = async (): Promise<WatchedMonitor[]> => {
    const monitors: WatchedMonitor[] = []
    for (const name of names) {
      const monitor = await monitorOf(name)
      monitors.push(monitor)
      await monitor.goDown()
    }
    return monitors
  }

  test('holds all but the first few alerts for three minutes, and notifies the operator once', async () => {
    const monitors = await allDown()
    const kinds = await Promise.all(
      monitors.map(async (monitor) => (await monitor.pages()).map(({ kind }) => kind)),
    )
    expect(kinds).toEqual([['down'], ['down'], ['down'], ['down'], ['fleet'], []])
    const [fifth, sixth] = monitors.slice(4)
    expect(await sixth?.events()).toEqual(['opened', 'page_held_by_fleet_guard'])
    const [operatorNotification] = (await fifth?.pages()) ?? []
    expect(operatorNotification).toMatchObject({
      recipient: 'operator',
      text: expect.stringMatching(/^FLEET 5 of 5 mail domains failing at once\./),
    })

    // Three minutes later, everything that still fails is reported on its own.
    await own.admin`update fleet
      set since_at = since_at - interval '3 minutes', seen_at = seen_at - interval '3 minutes'`
    await fifth?.passTime(180)
    await sixth?.passTime(180)
    const context = { ...(fifth as WatchedMonitor).context, gateways: [] }
    await reviewAlerts(context)
    expect((await fifth?.pages())?.map(({ kind }) => kind)).toEqual(['fleet', 'down'])
    expect((await sixth?.pages())?.map(({ kind }) => kind)).toEqual(['down'])
  })

  const passing = async (name: string) => {
    const monitor = await monitorOf(name)
    await own.admin`update monitor_states set watched_since = now()`
    return monitor
  }
  /** Adds too many monitors for every review to count them, each with a domain of its own. */
  const importCopies = async (of: WatchedMonitor) => {
    await copyMonitor(own.admin, of.id, 1000)
    await own.admin`update monitors set target = jsonb_build_object('address', 'scout@' || id || '.example')`
  }
  const counted = async () => (await own.admin`select watched from fleet`)[0]?.watched
  const fleetTexts = async () =>
    (await own.admin`select text from pages where kind = 'fleet'`).map(({ text }) => text)

  test('counts the domains that were added since the last review', async () => {
    await reviewFleet((await passing('first')).context)
    await allDown()
    expect(await fleetTexts()).toEqual([expect.stringMatching(/^FLEET 5 of 6 mail domains/)])
  })

  test('is not declared for a small share of the domains that were just imported', async () => {
    const first = await passing('first')
    await reviewFleet(first.context)
    await importCopies(first)
    await allDown()
    expect(await fleetTexts()).toEqual([])
  })

  test('has its total from every review, unless there are many monitors', async () => {
    const first = await passing('first')
    await reviewFleet(first.context)
    await passing('second')
    await reviewFleet(first.context)
    expect(await counted()).toBe(2)
    await importCopies(first)
    await reviewFleet(first.context)
    expect(await counted()).toBe(2)
  })

  test('that ends during the hold sends none of the held customer alerts', async () => {
    const monitors = await allDown()
    const last = monitors.at(-1)
    await last?.recover()
    expect(await last?.pages()).toEqual([])
    expect(await last?.events()).toEqual(['opened', 'page_held_by_fleet_guard', 'resolved'])
  })

  test('that was unconfirmed while the probes were offline counts from its confirmation', async () => {
    const monitors: WatchedMonitor[] = []
    for (const name of names) {
      const monitor = await monitorOf(name)
      monitors.push(monitor)
      await monitor.becomeUnconfirmed()
      expect(await monitor.incidents()).toMatchObject([{ kind: 'unconfirmed' }])
      // The others reconnect only long after that.
      await own.admin`update incidents set opened_at = opened_at - interval '6 minutes'
        where monitor_id = ${monitor.id}`
    }
    for (const monitor of monitors) {
      await monitor.report('us', [{ outcome: 'timeout', agoS: 600, ...(await monitor.job('us')) }])
      await monitor.evaluate()
      expect(await monitor.incidents()).toMatchObject([{ kind: 'down' }])
    }
    const kinds = await Promise.all(
      monitors.map(async (monitor) => (await monitor.pages()).map(({ kind }) => kind)),
    )
    const alone = ['unconfirmed', 'down']
    expect(kinds).toEqual([alone, alone, alone, alone, ['blind', 'fleet'], []])
    expect(await monitors.at(-1)?.events()).toEqual([
      'opened',
      'page_suppressed_by_blind_spell',
      'confirmed',
      'page_held_by_fleet_guard',
    ])
  })

  test('is not declared if the other monitors are in maintenance', async () => {
    for (const name of names.slice(0, 5)) {
      const monitor = await monitorOf(name)
      const schedule = { kind: 'once' as const, starts_ms: Date.now() - hourMs, ends_ms: Date.now() + 60_000 }
      const window = {
        id: newId(),
        customer_id: monitor.customerId,
        name: 'move',
        monitor_ids: null,
        schedule,
      }
      await insertMaintenanceWindow(monitor.sql, window)
      await monitor.goDown()
      expect(await monitor.events()).toEqual(['opened', 'page_suppressed_by_maintenance'])
    }
    const other = await monitorOf('other')
    await other.goDown()
    expect((await other.pages()).map(({ kind }) => kind)).toEqual(['down'])
  })

  test('counts many monitors of one mail domain as one domain', async () => {
    for (const _ of names) {
      const monitor = await monitorOf('hoster')
      await monitor.goDown()
      expect((await monitor.pages()).map(({ kind }) => kind)).toEqual(['down'])
    }
  })
})

describe('monitors that cannot be evaluated', () => {
  /** The operator's phone. */
  const phone = () => {
    const sent: string[] = []
    const send = async ({ text }: { text: string }) => ({ providerId: String(sent.push(text)) })
    const tell = async ({ context }: WatchedMonitor) => {
      const sending = sendingThrough(context, [{ name: 'played', kind: 'played', send }])
      while (await sendNextNotification(sending)) {}
      return sent.splice(0).toSorted()
    }
    return { tell }
  }

  test('cause four alerts and one for all the rest, and one more when they can be evaluated again', async () => {
    const { tell } = phone()
    const monitors: WatchedMonitor[] = []
    for (const name of ['a', 'b', 'c', 'd', 'e', 'f', 'g', 'h']) {
      const monitor = await monitorOf(name)
      monitors.push(monitor)
      await monitor.becomeUnconfirmed()
    }
    const last = monitors.at(-1) as WatchedMonitor
    expect(await last.events()).toEqual(['opened', 'page_suppressed_by_blind_spell'])
    expect(await tell(last)).toEqual([
      expect.stringMatching(/^BLIND 5 or more monitors have unknown status: /),
      ...['a', 'b', 'c', 'd'].map((name) =>
        expect.stringMatching(new RegExp(`^UNCONFIRMED Example: ${name}[: ]`)),
      ),
    ])

    for (const monitor of monitors) {
      for (const region of ['eu', 'us', 'ap'])
        await monitor.report(region, [{ outcome: 'ok', agoS: 5, cause: 'open' }])
      await monitor.evaluate()
      expect(await monitor.state()).toMatchObject({ decision: 'up', state: { incident: null } })
    }
    expect(await tell(last)).toEqual([
      expect.stringMatching(/^BLIND OVER at .*: monitoring has resumed, 4 still unknown/),
      ...['a', 'b', 'c', 'd'].map((name) =>
        expect.stringMatching(new RegExp(`^CONFIRMED OK Example: ${name}[: ]`)),
      ),
    ])
  })

  test('are counted serially when several coordinators evaluate at once', async () => {
    const monitors: WatchedMonitor[] = []
    for (const name of ['a', 'b', 'c', 'd', 'e', 'f', 'g', 'h']) monitors.push(await monitorOf(name))
    await Promise.all(monitors.map((monitor) => monitor.becomeUnconfirmed()))
    const kinds = await Promise.all(
      monitors.map(async (monitor) => (await monitor.pages()).map(({ kind }) => kind)),
    )
    expect(kinds.flat().toSorted()).toEqual(['blind', ...Array<string>(4).fill('unconfirmed')])
  })
})

describe('a probe that fails for many monitors', () => {
  /** The same three probes test all these monitors. */
  async function fleet(names: string[]): Promise<WatchedMonitor[]> {
    const first = await monitorOf(names[0] ?? 'first')
    const probes = ['eu', 'us', 'ap'].map((region): KnownProbe => first.probe(region))
    const others: WatchedMonitor[] = []
    for (const name of names.slice(1)) others.push(await monitorOf(name, { probes }))
    return [first, ...others]
  }
  const tell = (
    monitor: WatchedMonitor,
    region: string,
    outcome: 'ok' | 'timeout',
    agoS = 640,
    detail = {},
  ) =>
    monitor.report(region, [{ outcome, agoS, cause: 'open', tookS: outcome === 'ok' ? 4 : 600, detail }], {
      controls: [],
    })

  test('does not vote while other locations pass', async () => {
    const monitors = await fleet(['a', 'b', 'c', 'd'])
    const [watched, ...others] = monitors
    for (const monitor of others) {
      await tell(monitor, 'eu', 'timeout')
      await tell(monitor, 'us', 'ok', 10)
    }
    await reviewFleet((watched as WatchedMonitor).context)
    const [eu] = await own.admin<{ contradicted: number; monitors_held: number }[]>`
      select contradicted, monitors_held from probes where id = ${watched?.probe('eu').id ?? ''}`
    expect(eu).toEqual({ contradicted: 3, monitors_held: 4 })
    const shown = await Promise.all(
      ['eu', 'us'].map((region) => findProbe(own.admin, watched?.probe(region).id ?? '')),
    )
    expect(shown.map((row) => row && showProbe(row).fails_widely)).toEqual([true, false])
    await watched?.report('eu', [{ outcome: 'timeout', agoS: 1230 }])
    await watched?.report('eu', [{ outcome: 'timeout', agoS: 600, cause: 'retest', attempt: 2 }])
    await watched?.evaluate()
    expect(await watched?.askedRegions()).toEqual([])
    expect(await watched?.state()).toMatchObject({ decision: 'up', state: { suspicion: null } })
    // Nor do its failures form a quorum with those of another probe.
    await watched?.report('us', [{ outcome: 'timeout', agoS: 1230 }])
    await watched?.report('us', [{ outcome: 'timeout', agoS: 600, cause: 'retest', attempt: 2 }])
    await watched?.evaluate()
    expect(await watched?.incidents()).toEqual([])
  })

  test('is not blamed if other locations fail too', async () => {
    const monitors = await fleet(['a', 'b', 'c', 'd'])
    for (const monitor of monitors.slice(1)) {
      await tell(monitor, 'eu', 'timeout')
      await tell(monitor, 'us', 'timeout')
    }
    const [watched] = monitors
    await reviewFleet((watched as WatchedMonitor).context)
    await watched?.goDown(['eu', 'us'])
    expect(await watched?.incidents()).toMatchObject([{ kind: 'down' }])
  })

  test('that all use one provider still votes on other monitors', async () => {
    const [watched, ...others] = await fleet(['a', 'b', 'c', 'd'])
    for (const monitor of others) {
      await tell(monitor, 'eu', 'timeout', 640, { mx: `${monitor.id}.mail.provider.example` })
      await tell(monitor, 'us', 'ok', 10)
    }
    await reviewFleet((watched as WatchedMonitor).context)
    await watched?.goDown(['eu', 'us'])
    expect(await watched?.incidents()).toMatchObject([{ kind: 'down' }])
  })

  test('votes again once it passes', async () => {
    const monitors = await fleet(['a', 'b', 'c', 'd'])
    const [watched, ...others] = monitors
    for (const monitor of others) {
      await tell(monitor, 'eu', 'timeout')
      await tell(monitor, 'us', 'ok', 10)
    }
    const { context } = watched as WatchedMonitor
    await reviewFleet(context)
    for (const monitor of others) await tell(monitor, 'eu', 'ok', 5)
    await reviewFleet(context)
    await watched?.goDown(['eu', 'us'])
    expect(await watched?.incidents()).toMatchObject([{ kind: 'down' }])
  })
})

describe('an outage that ended before it was reported', () => {
  /** The probes' self-checks from that time show that they were healthy. */
  const tellOfThePast = async (monitor: WatchedMonitor): Promise<void> => {
    const lost = { outcome: 'timeout', agoS: 7000, cause: 'open' } as const
    for (const region of ['eu', 'us', 'ap']) {
      const controls = [6900, 6200].map((agoS) => monitor.selfCheck(agoS))
      await monitor.report(
        region,
        [lost, { ...lost, agoS: 6300 }, { outcome: 'ok', agoS: 60, cause: 'open' }],
        { controls },
      )
    }
    await monitor.evaluate()
  }

  test('at many mail systems is reported to the operator at once, and to every customer by the end of the hold', async () => {
    const monitors: WatchedMonitor[] = []
    for (const name of ['a', 'b', 'c', 'd', 'e', 'f']) {
      const monitor = await monitorOf(name, { settings: { period_s: 3600 } })
      monitors.push(monitor)
      await tellOfThePast(monitor)
    }
    const kinds = await Promise.all(
      monitors.map(async (monitor) => (await monitor.pages()).map(({ kind }) => kind)),
    )
    expect(kinds).toEqual([['past'], ['past'], ['past'], ['past'], ['fleet'], []])
    const last = monitors.at(-1) as WatchedMonitor
    expect(await last.events()).toEqual(['opened', 'resolved', 'page_held_by_fleet_guard'])

    const sent: string[] = []
    const gateway = {
      name: 'played',
      kind: 'played',
      send: async ({ text }: { text: string }) => ({ providerId: String(sent.push(text)) }),
    }
    const sending = sendingThrough(last.context, [gateway])
    const sendAll = async () => {
      while (await sendNextNotification(sending)) {}
      return sent.splice(0).map((text) =>
        text
          .split(' ')
          .slice(0, text.startsWith('FLEET') ? 1 : 3)
          .join(' '),
      )
    }
    expect((await sendAll()).toSorted()).toEqual([
      'FLEET',
      ...['a', 'b', 'c', 'd'].map((name) => `WAS DOWN ${name}`),
    ])
    const pass = async (seconds: number) => {
      await passAlertTime(own.admin, seconds)
      const time = own.admin`${seconds} * interval '1 s'`
      await own.admin`update fleet set since_at = since_at - ${time}, seen_at = seen_at - ${time}`
    }
    await pass(160)
    expect(await sendAll()).toEqual([])
    await pass(20)
    expect((await sendAll()).toSorted()).toEqual(['WAS DOWN e', 'WAS DOWN f'])
  })

  test('is one incident, opened and resolved at once, with one notification and no recovery notification', async () => {
    const monitor = await monitorOf('late', { settings: { period_s: 3600 } })
    await tellOfThePast(monitor)
    const [incident, ...more] = await monitor.incidents()
    expect(more).toEqual([])
    expect(incident).toMatchObject({ kind: 'down' })
    expect(incident?.resolved_at).toBe(incident?.opened_at)
    expect(Number(incident?.since_at)).toBe(monitor.startMs - 7_000_000)
    expect(await monitor.events()).toEqual(['opened', 'resolved', 'paged'])
    const notifications = await monitor.pages()
    expect(notifications).toMatchObject([{ kind: 'past', text: expect.stringMatching(/^WAS DOWN late /) }])
    expect((await monitor.state()).state).toMatchObject({ decision: 'up', incident: null, late: null })

    const sent: string[] = []
    const gateway = {
      name: 'played',
      kind: 'played',
      send: async ({ text }: { text: string }) => ({ providerId: String(sent.push(text)) }),
    }
    expect(await sendNextNotification(sendingThrough(monitor.context, [gateway]))).toBe(true)
    expect(sent).toEqual([
      expect.stringMatching(/^WAS DOWN late .* Over after 1 h 5\d min or longer, began /),
    ])
    await monitor.report('eu', [{ outcome: 'ok', agoS: 5, cause: 'open' }])
    await monitor.evaluate()
    expect(await monitor.incidents()).toHaveLength(1)
  })
})
