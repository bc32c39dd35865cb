import { amount, several } from '../../core/text/numbers.ts'
import type { Counts, Incident, Monitor, Probe } from '../api/resources.ts'
import { fewNames } from './locations.ts'
import { untilText } from './maintenance.ts'
import { ago, howLong, moment, timeOf } from './time.ts'
import { type DisplayStatus, type Shape, statusMark, type Tone } from './verdicts.ts'

export type StatusSentence = {
  tone: Tone
  shape: Shape
  status: DisplayStatus | null
  text: string
  rest: string | null
}

type Only = Pick<Monitor, 'name' | 'maintenance'>
type Count = Counts['standings'][number]
/** Maintenance is planned, so monitors in maintenance never count as alarming. */
type Alarming = Count & { standing: DisplayStatus }
const isAlarming = (count: Count): count is Alarming => count.standing !== 'maintenance'

/**
 * `1 monitor has been down since 03:12 UTC (14 min)`: the worst status, and a summary of the other monitors.
 * `only` is the monitor if there is just one.
 */
export function statusSentence({ monitors, standings }: Counts, nowMs: number, only?: Only): StatusSentence {
  const alarming = standings.filter(isAlarming)
  const worst = alarming.find(({ standing }) => standing !== 'paused') ?? alarming[0]
  const down = standings.find((count) => !isAlarming(count))?.down ?? 0
  // Nobody is alerted, but mail does not flow, so the headline must not be green.
  if (down > 0 && ['pending', 'paused', 'up'].includes(worst?.standing ?? 'up')) {
    const text = `${counted(down, monitors, only)} ${be(down)} down during maintenance`
    const others = standings
      .map((count) => (isAlarming(count) ? count : { ...count, monitors: count.monitors - down }))
      .filter((count) => count.monitors > 0)
    return { tone: 'idle', shape: 'pause', status: null, text, rest: restSentence(others) }
  }
  if (worst === undefined)
    return {
      tone: 'idle',
      shape: 'ring',
      status: null,
      text: quietSentence(monitors, nowMs, only),
      rest: null,
    }
  const { standing: status, monitors: affected, flapping } = worst
  const state =
    status === 'down' && flapping === affected ? 'down again' : (failingFrom(worst) ?? states[status])
  const since = sinceText(worst, nowMs)
  const verb = affected === 1 && since !== '' ? 'has been' : be(affected)
  const text = `${counted(affected, monitors, only)} ${verb} ${state}${since}`
  return {
    tone: statusMark(status).tone,
    shape: statusMark(status).shape,
    status,
    text,
    rest: restSentence(standings.filter((count) => count !== worst)),
  }
}

function quietSentence(monitors: number, nowMs: number, only: Only | undefined): string {
  if (monitors === 0) return 'No monitors yet'
  const until =
    monitors === 1 && only !== undefined ? ` ${untilText(only.maintenance?.ends_at ?? null, nowMs)}` : ''
  return `${counted(monitors, monitors, only)} ${be(monitors)} in maintenance${until}`
}

function counted(count: number, total: number, only: Only | undefined): string {
  if (total === 1 && only !== undefined) return only.name
  if (count !== total || total === 1) return several(count, 'monitor')
  return total === 2 ? 'Both monitors' : `All ${amount(total)} monitors`
}

const be = (count: number): string => (count === 1 ? 'is' : 'are')
const states: Record<DisplayStatus, string> = {
  up: 'up',
  paused: 'paused',
  slow: 'slow',
  suspected: 'suspected to be down; testing again now',
  partial: 'reachable from some locations only',
  down: 'down',
  unconfirmed: 'unconfirmed',
  pending: 'waiting for the first successful test',
}

const failingFrom = ({ failing_regions = [] }: Count): string | null =>
  failing_regions.length === 0
    ? null
    : `failing from ${fewNames(failing_regions.map(({ region }) => region))}`

/** The headline gives a start time only for statuses that cause an alert. */
function sinceText(
  { standing: status, monitors, since, outage_started_at }: Alarming,
  nowMs: number,
): string {
  if (status !== 'down' && status !== 'unconfirmed') return ''
  const firstMs = timeOf(outage_started_at ?? since)
  if (Number.isNaN(firstMs)) return ''
  const unbroken = (text: string) => text.replaceAll(' ', '\u00a0')
  const start = unbroken(moment(firstMs, nowMs))
  const duration = unbroken(howLong(nowMs - firstMs))
  return `${monitors > 1 ? ', the first' : ''} since ${start} (${duration})`
}

function restSentence(rest: readonly Count[]): string | null {
  const [only] = rest
  if (only === undefined) return null
  if (rest.length > 1)
    return inOrder(rest)
      .map((count) => `${amount(count.monitors)} ${word(count)}`)
      .join(', ')
  return only.monitors === 1
    ? `The other is ${word(only)}`
    : `The other ${amount(only.monitors)} are ${word(only)}`
}

/** Maintenance comes last, because it needs no attention. */
const inOrder = (counts: readonly Count[]): Count[] => [
  ...counts.filter(isAlarming),
  ...counts.filter((count) => !isAlarming(count)),
]

const word = (count: Count): string =>
  isAlarming(count) ? (failingFrom(count) ?? statusMark(count.standing).word.toLowerCase()) : 'in maintenance'

/** The probe summary below the headline. Null if this key may not see probes. */
export function probeSentence(probes: readonly Probe[] | null): { tone: Tone; text: string } | null {
  if (probes === null) return null
  const inService = probes.filter((probe) => probe.state !== 'retired')
  const connected = inService.filter((probe) => probe.state === 'connected').length
  if (inService.length === 0) return { tone: 'warn', text: 'no probes yet' }
  if (connected === 0) return { tone: 'bad', text: 'no probes connected' }
  if (connected === inService.length)
    return { tone: 'good', text: `${connected} ${connected === 1 ? 'probe' : 'probes'} connected` }
  return { tone: 'warn', text: `${connected} of ${inService.length} probes connected` }
}

export function freshnessSentence(lastResultAtMs: number | null, nowMs: number): string {
  return lastResultAtMs === null ? 'no results yet' : `last result ${ago(lastResultAtMs, nowMs)}`
}

/** The title of the browser tab: the state comes first, because a narrow tab shows only the beginning. */
export function tabTitle({ standings }: Counts, isLive: boolean, name = 'Mailscout'): string {
  const number = (...which: string[]) =>
    standings.reduce((sum, { standing, monitors }) => (which.includes(standing) ? sum + monitors : sum), 0)
  const down = number('down')
  const doubt = number('suspected', 'unconfirmed')
  const state = down > 0 ? `✕ ${amount(down)} down` : doubt > 0 ? `? ${amount(doubt)} uncertain` : null
  const prefix = isLive ? state : state === null ? 'Not live' : `${state}, not live`
  return prefix === null ? name : `${prefix} · ${name}`
}

/** Explains, below the headline, why some monitors cannot be evaluated. */
export function whyUnconfirmed(open: readonly Incident[]): string {
  const unconfirmed = open.filter(({ kind }) => kind === 'unconfirmed')
  // A monitor whose evaluation fails has no incident.
  if (unconfirmed.length === 0) return 'each monitor’s page has the reason'
  const failing = unconfirmed.filter(({ every_test_failed }) => every_test_failed).length
  if (failing === 0) return 'too few healthy probes'
  const which =
    failing === unconfirmed.length
      ? 'every test is failing'
      : `every test is failing for ${amount(failing)} of them`
  return `${which}, but there are too few healthy probes to confirm an outage`
}
