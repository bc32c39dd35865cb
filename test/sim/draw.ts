/** Generates worlds and faults from a seed. */

import { dayMs, hourMs, minuteMs, secondMs } from '../../common/durations.ts'
import type { MonitorRules } from '../../coordinator/core/evaluation/evidence.ts'
import { overdueSOf, repliesRead } from '../../coordinator/core/monitors/reply-history.ts'
import { drawDeferral } from './deferrals.ts'
import type { ClockSetting } from './machine-clock.ts'
import { usualWaitMs } from './mail.ts'
import type { Random } from './random.ts'
import type { MailFault, ProbeSetting, Trouble, WorldSetting } from './setting.ts'
import { firstSlotMs } from './world.ts'

const startMs = Date.UTC(2026, 0, 1)
const regions = ['eu', 'us', 'ap', 'sa', 'af', 'me', 'oc', 'in', 'ca', 'uk', 'jp']

/** The defaults and some variants. In one, the interval during an incident is longer than a lost re-test. */
const timings: Omit<MonitorRules, 'vantages' | 'quorum' | 'mode'>[] = [
  { period_s: 1200, timeout_s: 600, slow_s: 120, retest_wait_s: 30, hard_confirm_s: 180, open_period_s: 300 },
  { period_s: 1200, timeout_s: 600, slow_s: 120, retest_wait_s: 30, hard_confirm_s: 180, open_period_s: 300 },
  { period_s: 300, timeout_s: 600, slow_s: 120, retest_wait_s: 30, hard_confirm_s: 180, open_period_s: 300 },
  { period_s: 300, timeout_s: 120, slow_s: 30, retest_wait_s: 30, hard_confirm_s: 180, open_period_s: 120 },
  { period_s: 1200, timeout_s: 120, slow_s: 30, retest_wait_s: 30, hard_confirm_s: 180, open_period_s: 300 },
  { period_s: 3600, timeout_s: 900, slow_s: 300, retest_wait_s: 60, hard_confirm_s: 180, open_period_s: 600 },
]

const quickPeriodS = (locations: number): number => Math.min(1200, 300 * locations)

/** The preset Quick, after it has learned how long this server's replies take. */
function quickTiming(locations: number, slowness: WorldSetting['slowness'], random: Random) {
  const replies = Array.from({ length: repliesRead.scheduled }, (_, index) => ({
    started_ms: -index * 300_000,
    rtt_ms: random.lognormal(3500, 0.6) + usualWaitMs(slowness ? { slowness } : {}, random),
    ...(slowness?.pollMs ? { mailbox_wait_ms: 0 } : {}),
  }))
  const overdue_s = overdueSOf({ scheduled: replies, newest: replies.slice(0, repliesRead.newest) })
  return { ...timings[0], period_s: quickPeriodS(locations), overdue_s }
}

/** One server in five. Its replies take up to a third of `roomS`. */
function drawSlowness(random: Random, roomS: number): WorldSetting['slowness'] {
  if (!random.chance(0.2)) return undefined
  const waitMs = random.spread(5 * secondMs, (roomS * secondMs) / 3)
  return random.chance(0.5) ? { delayMs: waitMs, pollMs: 0 } : { delayMs: 0, pollMs: waitMs }
}

export function drawSetting(
  random: Random,
  { quick, lost, noReferences }: Omit<Weather, 'outages'> = {},
): WorldSetting {
  const vantages = random.pick(lost || noReferences ? [2, 2, 2, 3, 3, 3, 4, 5] : [1, 2, 3, 3, 4, 4, 5, 8])
  const quorum = vantages === 1 ? 1 : random.chance(0.75) ? 2 : Math.min(3, vantages)
  const mode = random.pick<MonitorRules['mode']>(['seed', 'fast', 'hedged'])
  const classic = random.pick(timings)
  const { period_s, timeout_s } = quick ? { period_s: quickPeriodS(vantages), timeout_s: 600 } : classic
  // Healthy stretches can be skipped only from a moment at which no test is under way.
  const slowness = drawSlowness(random.stream('slowness'), Math.min(timeout_s, period_s / vantages))
  const timing = { ...classic, ...(quick && quickTiming(vantages, slowness, random.stream('history'))) }
  const rules = { ...timing, vantages, quorum, mode: vantages === 1 ? ('seed' as const) : mode }
  const words = random.stream('words')
  return {
    startMs,
    rules,
    probes: drawProbes(random, rules, lost ? 0 : random.pick([0, 0, 1, 2])),
    ...(lost && { lostProbe: random.pick(regions.slice(0, vantages)) }),
    responder: {
      driftPpm: random.chance(0.7) ? random.between(-0.5, 0.5) : random.between(-50, 50),
      aheadMs: random.chance(0.7)
        ? random.between(-2, 2) * secondMs
        : sign(random) * random.spread(secondMs, 3 * dayMs),
    },
    references: noReferences ? 0 : random.pick([1, 2, 3]),
    greylistMs: random.chance(0.3) ? random.between(30 * secondMs, rules.timeout_s * 500) : null,
    ...(words.chance(0.7) && { deferral: drawDeferral(words) }),
    ...(slowness && { slowness }),
    busy: random.chance(0.3),
    pace: {
      dialogue: { median: 400, sigma: 0.8 },
      leg: { median: 1200, sigma: 0.8 },
      link: { median: 80, sigma: 0.7 },
      judging: { median: 60, sigma: 0.8 },
      reconnect: { low: 500, high: 15_000 },
    },
    chances: { lost: 1e-5, late: 1e-4, doubled: 0.01, hiccup: 0.01, unacknowledged: 0.002 },
  }
}

/** Every probe is an independent location, except that one beyond the quorum may share another's network. */
function drawProbes(random: Random, rules: MonitorRules, spares: number): ProbeSetting[] {
  const count = rules.vantages + spares
  const shared = rules.vantages > rules.quorum && random.chance(0.2)
  return Array.from({ length: count }, (_, index): ProbeSetting => {
    const region = regions[index] ?? `region-${index}`
    const asn = shared && index < 2 ? 64500 : 64501 + index
    return {
      id: region,
      domain: { region, asn, return_domain: `${region}.probe.example` },
      clock: drawClock(random),
    }
  })
}

/** Most clocks are accurate. Some are not synchronised, and some of those probes do not know their offset. */
function drawClock(random: Random): ClockSetting {
  const driftPpm = random.between(-50, 50)
  const kept = random.chance(0.85)
  // A probe that is further ahead, or eleven minutes behind, is rejected (signatures.ts). That case is
  // generated as a fault.
  const aheadMs = kept ? random.between(-50, 50) : random.between(-300, 50) * secondMs
  const readingErrorMs = random.between(-20, 20)
  if (kept || random.chance(0.6)) return { driftPpm, aheadMs, readingErrorMs }
  return { driftPpm, aheadMs: random.between(-540, 50) * secondMs, readingErrorMs: null }
}

const sign = (random: Random): number => (random.chance(0.5) ? 1 : -1)

const faults: MailFault[] = [
  'dropped',
  'closed',
  'refused',
  'deferred',
  'tls',
  'auth',
  'dns_missing',
  'dns_silent',
  'swallowed',
  'swallowed',
  'bounced',
  'held',
  'unstamped',
  'return_lost',
  'return_held',
]

export type Weather = {
  /** Whether the faults include real outages, or only faults that must alert nobody. */
  outages: boolean
  /** With `outages`, some begin and end while the coordinator receives no results for hours. */
  away?: boolean
  /** The monitor has the preset Quick. */
  quick?: boolean
  /** One location's probe stays lost, and there is no spare. */
  lost?: boolean
  noReferences?: boolean
}

/** The faults of a problem period that begins at `atMs`: one, often with simultaneous others. */
export function drawTroubles(
  random: Random,
  setting: WorldSetting,
  atMs: number,
  weather: Weather,
): Trouble[] {
  return drawPeriod(random, setting, atMs, weather).flatMap((trouble) =>
    trouble.kind === 'references' && setting.references === 0 ? drawCut(random, setting, trouble) : trouble,
  )
}

/** Takes the place of failing reference servers: port 25 or the resolver fails, at one probe or at all. */
function drawCut(random: Random, { probes }: WorldSetting, { fromMs, toMs }: Trouble): Trouble[] {
  const kind = random.pick(['port', 'port', 'resolver'] as const)
  const affected = random.chance(0.5) ? probes : [random.pick(probes)]
  return affected.map(({ id }) => ({ kind, probe: id, fromMs, toMs }))
}

function drawPeriod(random: Random, setting: WorldSetting, atMs: number, weather: Weather): Trouble[] {
  const away = random.stream('away')
  if (weather.outages && weather.away === true && away.chance(awayShare))
    return drawAway(away, setting, atMs, weather)
  const outage = weather.outages && random.chance(0.4)
  const other = (fromMs: number) => drawOther(random, setting, fromMs, weather)
  const first = outage ? drawOutage(random, setting, atMs) : other(atMs)
  const others = random.chance(0.5) ? random.whole(1, 3) : 0
  const lastsMs = Math.max(first.toMs - first.fromMs, setting.rules.period_s * 1000)
  // Some begin before the first fault, so that outages also hit locations and links that are already broken.
  const from = () => Math.round(atMs + random.between(0, 1.2) * lastsMs)
  const troubles = [first, ...Array.from({ length: others }, () => other(random.chance(0.4) ? atMs : from()))]
  if (!outage || others === 0 || random.chance(0.5)) return troubles
  const laterMs = Math.round(random.spread(30 * secondMs, 2 * hourMs))
  return [{ ...first, fromMs: first.fromMs + laterMs, toMs: first.toMs + laterMs }, ...troubles.slice(1)]
}

/** The share of problem periods in which the coordinator receives no results, if `away` is set. */
const awayShare = 0.08

/**
 * One or two outages that begin and end while the coordinator is offline, or all links are cut, for hours.
 */
function drawAway(random: Random, setting: WorldSetting, fromMs: number, weather: Weather): Trouble[] {
  const outage = drawOutage(random, setting, fromMs + Math.round(random.spread(minuteMs, 2 * hourMs)))
  const soonMs = outage.toMs + Math.round(random.spread(5 * minuteMs, 2 * hourMs))
  const outages = random.chance(0.25) ? [outage, drawOutage(random, setting, soonMs)] : [outage]
  const overMs = Math.max(...outages.map((each) => each.toMs))
  const toMs = Math.max(overMs + Math.round(random.spread(minuteMs, 2 * hourMs)), fromMs + hourMs)
  // The last links recover up to a few minutes after the first.
  const apartMs = random.chance(0.3) ? random.between(0, 5 * minuteMs) : 0
  const cut = ({ id: probe }: ProbeSetting): Trouble => {
    return {
      kind: 'link',
      probe,
      direction: 'both',
      fromMs,
      toMs: Math.round(toMs + random.between(0, apartMs)),
    }
  }
  const away: Trouble[] = random.chance(0.5)
    ? [{ kind: 'coordinator', fromMs, toMs }]
    : setting.probes.map(cut)
  const beside = random.chance(0.2)
    ? [drawOther(random, setting, Math.round(random.between(fromMs, toMs)), weather)]
    : []
  return [...outages, ...away, ...beside]
}

function drawOutage(random: Random, { rules }: WorldSetting, fromMs: number): Trouble {
  const longMs = (rules.period_s + 3 * rules.timeout_s + rules.hard_confirm_s) * 1000
  const lasts = random.chance(0.7) ? random.between(1, 3) * longMs : random.spread(5 * secondMs, longMs)
  return { kind: 'mail', fault: random.pick(faults), regions: null, fromMs, toMs: Math.round(fromMs + lasts) }
}

function drawOther(random: Random, setting: WorldSetting, fromMs: number, weather: Weather): Trouble {
  const probe = random.pick(setting.probes).id
  const until = (lastsMs: number) => ({ fromMs, toMs: Math.round(fromMs + lastsMs) })
  const kinds = [
    'glitch',
    'glitch',
    'region',
    'region',
    'brownout',
    'blocked',
    'crash',
    'crash',
    'uplink',
    'link',
    'link',
    'inbox',
    'clock',
    'references',
    'coordinator',
    'greylist',
    'responder',
    'deferral',
    'restart',
    'restart',
    'slow',
  ] as const
  switch (random.pick(kinds)) {
    case 'glitch':
      // Affects the next message, whenever in the interval it is sent.
      return {
        kind: 'glitch',
        probe,
        lateMs: random.chance(0.5) ? null : random.spread(minuteMs, 24 * hourMs),
        ...until(setting.rules.period_s * 1000),
      }
    case 'deferral':
      return {
        kind: 'glitch',
        probe,
        lateMs: random.between(5, 10) * minuteMs,
        ...until(setting.rules.period_s * 1000),
      }
    case 'restart': {
      // Timed around a scheduled test and its follow-ups. At any other time it would affect nothing.
      const gapMs = (setting.rules.period_s * 1000) / setting.rules.vantages
      const slotMs = startMs + firstSlotMs + Math.ceil((fromMs + minuteMs - startMs) / gapMs) * gapMs
      const atMs = Math.round(slotMs + random.between(-minuteMs, random.chance(0.7) ? 0 : 3 * minuteMs))
      const toMs = atMs + Math.round(random.chance(0.5) ? minuteMs : random.between(secondMs, minuteMs))
      return { kind: 'restart', closes: random.chance(0.5), fromMs: atMs, toMs }
    }
    case 'slow':
      return {
        kind: 'slow',
        byMs: Math.round(random.spread(10 * secondMs, Math.min(120, setting.rules.timeout_s / 4) * secondMs)),
        ...until(random.spread(minuteMs, 3 * hourMs)),
      }
    case 'region':
      return {
        kind: 'mail',
        fault: random.pick(faults),
        regions: [random.pick(setting.probes).domain.region],
        ...until(random.spread(10 * secondMs, 6 * hourMs)),
      }
    case 'brownout':
      // In runs without outages, at least half of the messages get through.
      return {
        kind: 'brownout',
        share: Math.round(random.between(0.05, weather.outages ? 0.95 : 0.5) * 100) / 100,
        ...until(random.spread(minuteMs, 3 * hourMs)),
      }
    case 'blocked':
      return {
        kind: 'blocked',
        way: random.pick(['refused', 'refused', 'deferred', 'bounced']),
        regions: random.chance(0.8) ? [random.pick(setting.probes).domain.region] : null,
        ...until(random.spread(minuteMs, 3 * hourMs)),
      }
    case 'crash':
      return {
        kind: 'crash',
        probe,
        reboot: random.chance(0.3),
        ...until(random.spread(secondMs, 3 * hourMs)),
      }
    case 'uplink':
      return { kind: 'uplink', probe, ...until(random.spread(5 * secondMs, 3 * hourMs)) }
    case 'link':
      return {
        kind: 'link',
        probe,
        direction: random.chance(0.75) ? 'both' : 'orders',
        ...until(random.spread(secondMs, 5 * hourMs)),
      }
    case 'inbox':
      return {
        kind: 'inbox',
        probe,
        loses: random.chance(0.3),
        ...until(random.spread(30 * secondMs, 3 * hourMs)),
      }
    case 'clock':
      return {
        kind: 'clock',
        probe,
        byMs: Math.round(sign(random) * random.spread(secondMs, hourMs)),
        ...until(random.spread(minuteMs, 3 * hourMs)),
      }
    case 'references':
      return { kind: 'references', ...until(random.spread(minuteMs, 3 * hourMs)) }
    case 'coordinator':
      return { kind: 'coordinator', ...until(random.spread(secondMs, hourMs)) }
    case 'responder':
      return {
        ...(random.chance(0.5)
          ? { kind: 'responder_state' }
          : { kind: 'responder_clock', byMs: Math.round(sign(random) * random.spread(secondMs, 2 * dayMs)) }),
        ...until(random.spread(secondMs, 5 * hourMs)),
      }
    case 'greylist':
      return { kind: 'greylist_forgotten', ...until(0) }
  }
}
