/** Deferrals, relays and the probes' own faults, one cause at a time, for a monitor with the preset Quick. */
import { describe, expect, test } from 'vitest'
import { minuteMs } from '../../../common/durations.ts'
import { detectionBoundS } from '../../../coordinator/core/monitors/time-to-alert/detection-bound.ts'
import { sampleTimes } from '../../support/samples/sample-settings.ts'
import { Random } from '../random.ts'
import { planOf } from '../setting.ts'
import type { Cause, Fleet, Probe } from './setting.ts'
import { SharedWorld, warmMs } from './world.ts'

const server = { address: '93.184.216.1', filter: 0, provider: null, verifies: true }
const deadFilter = {
  stage: 'accept',
  server_words: '451 4.7.1 Cannot validate the message now. Try again later',
}
const atOnce = { stage: 'banner', server_words: '421 Try again later' }
const postgrey = { stage: 'rcpt', server_words: '450 4.2.0 Recipient address rejected: Greylisted' }

type Sends = 'direct' | 'relay' | 'relay and port 25'

function fleetOf(sends: readonly Sends[], vantages = sends.length): Fleet {
  const probes = sends.map((how, index): Probe => {
    const provider = how === 'direct' ? null : `provider-${index}.example`
    const domain = { region: `r${index}`, asn: index, return_domain: provider ?? `r${index}.example` }
    return {
      id: domain.region,
      provider,
      hasPort25: how !== 'relay',
      domain: { ...domain, ...(provider && { relay: `smtp.${provider}` }) },
      clock: { driftPpm: 0, aheadMs: 0, readingErrorMs: 0 },
    }
  })
  const quick = { ...sampleTimes, period_s: 300 * vantages, overdue_s: 30, mode: 'seed' } as const
  const rules = { ...quick, vantages, quorum: Math.min(2, vantages) }
  const plan = { ...planOf({ rules }), monitor_id: 'monitor' }
  const monitor = { id: 'monitor', domain: 'customer.example', server, zone: 0, rules, plan }
  return { probes, monitors: [monitor], hasReference: false }
}

type Played = Partial<Cause> & { lastsMs?: number }

/** Starts the cause at five moments of an interval. `assigned` are the monitor's probes at that time. */
function play(fleet: Fleet, causeOf: (assigned: Probe[]) => Played) {
  const worldOf = () => new SharedWorld(fleet, new Random(1n))
  const calm = worldOf()
  calm.play([{ at: 'reference', monitors: [], probes: [], fromMs: warmMs, toMs: warmMs }])
  const assigned = fleet.probes.filter(({ id }) =>
    calm.monitors[0]?.held.some((seat) => seat.probe_id === id),
  )
  const runs = [0, 1, 2, 3, 4].map((minute) => {
    const { lastsMs = 40 * minuteMs, ...cause } = causeOf(assigned)
    const fromMs = warmMs + minute * minuteMs
    const world = worldOf()
    expect(
      world.play([{ at: 'server', monitors: [], probes: [], fromMs, toMs: fromMs + lastsMs, ...cause }]),
    ).toBe(true)
    const pages = world.monitors.flatMap((row) => row.pages)
    return { kinds: pages.map(({ kind }) => kind), firstS: ((pages[0]?.atMs ?? fromMs) - fromMs) / 1000 }
  })
  return {
    kinds: [...new Set(runs.map(({ kinds }) => kinds.join() || 'nothing'))],
    slowestS: Math.max(...runs.map(({ firstS }) => firstS)),
  }
}

describe.each<[Sends[]]>([
  [['direct']],
  [['direct', 'direct', 'direct']],
  [['relay']],
  [['relay and port 25']],
  [['relay', 'relay', 'relay']],
  [['direct', 'relay']],
])('with the probes %j', (sends) => {
  const fleet = fleetOf(sends)
  const { monitors } = fleet

  test('a filter that defers everything is DOWN within 13 minutes', () => {
    const { kinds, slowestS } = play(fleet, () => ({ monitors, fault: 'deferred', deferral: deadFilter }))
    expect(kinds).toEqual(['down'])
    expect(slowestS).toBeLessThanOrEqual(13 * 60 - 30)
  })

  test.each([postgrey, deadFilter, atOnce])(
    'greylisting for five minutes alerts nobody: $server_words',
    (deferral) => {
      const delay = { server, greylistMs: 5 * minuteMs }
      expect(play(fleet, () => ({ at: 'delay', deferral, delay })).kinds).toEqual(['nothing'])
    },
  )

  test('lost mail is DOWN within the stated time, which is at most 13 minutes', () => {
    const relayed = !sends.includes('direct')
    const statedS = Math.max(...monitors.map(({ rules }) => detectionBoundS({ ...rules, relayed })))
    const { kinds, slowestS } = play(fleet, () => ({ monitors, fault: 'swallowed' }))
    expect(kinds).toEqual(['down'])
    expect(slowestS).toBeLessThanOrEqual(statedS - 20)
    expect(statedS).toBeLessThanOrEqual(13 * 60)
  })
})

test.each<Sends>(['relay', 'relay and port 25'])(
  'with a %s, a restart of two minutes alerts nobody',
  (how) => {
    const restart = { at: 'delay', delay: { server, greylistMs: null }, lastsMs: 2 * minuteMs } as const
    expect(play(fleetOf([how]), () => restart).kinds).toEqual(['nothing'])
  },
)

test('an MX that stays closed makes a relayed alert as fast as a direct one', () => {
  const fleet = fleetOf(['relay and port 25'])
  const { kinds, slowestS } = play(fleet, () => ({ monitors: fleet.monitors, fault: 'closed' }))
  expect(kinds).toEqual(['down'])
  expect(slowestS).toBeLessThanOrEqual(490)
})

test.each(['inbox', 'port_25', 'intercepted'] as const)(
  "the only location's own %s gives no DOWN while it has peers",
  (ownFault) => {
    const fleet = fleetOf(['direct', 'direct', 'direct'], 1)
    const { kinds } = play(fleet, (probes) => ({ at: 'probes', probes, ownFault }))
    expect(kinds.join()).not.toContain('down')
  },
)

test('a return domain that a server still remembers as missing gives no DOWN', () => {
  const { kinds } = play(fleetOf(['direct']), (probes) => ({ at: 'probes', probes, ownFault: 'return_zone' }))
  expect(kinds.join()).not.toContain('down')
})
