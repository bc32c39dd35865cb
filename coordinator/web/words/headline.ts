/** The headline of the overview, the facts below it, and the title of the tab. */
import type { Counts, Incident, Monitor, Probe } from '../api/resources.ts'
import { untilWords } from './maintenance.ts'
import { amount } from './numbers.ts'
import { ago, howLong, moment, timeOf } from './time.ts'
import { type Standing, standingMark, type Tone } from './verdicts.ts'

export type StatusSentence = { tone: Tone; standing: Standing | null; text: string; rest: string | null }

type Count = Counts['standings'][number]
/** Maintenance is announced, so whatever happens in it alarms nobody. */
type Alarming = Count & { standing: Standing }
const isAlarming = (count: Count): count is Alarming => count.standing !== 'maintenance'

/**
 * `1 monitor is down since 03:12 UTC (14 min)`: the worst standing, and how the other monitors stand.
 * `only` is the monitor if there is just one.
 */
export function statusSentence(
  { monitors, standings }: Counts,
  nowMs: number,
  only?: Pick<Monitor, 'maintenance'>,
): StatusSentence {
  const alarming = standings.filter(isAlarming)
  const worst = alarming.find(({ standing }) => standing !== 'paused') ?? alarming[0]
  if (worst === undefined)
    return { tone: 'idle', standing: null, text: quietSentence(monitors, nowMs, only), rest: null }
  const { standing, monitors: affected, flapping } = worst
  const clause = standing === 'down' && flapping === affected ? comesAndGoes : clauses[standing]
  const noneJudged = standing === 'unconfirmed' && affected === monitors && monitors > 1
  const what = noneJudged ? noneCanBeJudged(affected) : `${counted(affected, monitors)} ${clause(affected)}`
  const text = `${what}${sinceWords(worst, nowMs)}`
  return {
    tone: standingMark(standing).tone,
    standing,
    text,
    rest: restSentence(standings.filter((count) => count !== worst)),
  }
}

function quietSentence(
  monitors: number,
  nowMs: number,
  only: Pick<Monitor, 'maintenance'> | undefined,
): string {
  if (monitors === 0) return 'Nothing is watched yet'
  const until =
    monitors === 1 && only !== undefined ? ` ${untilWords(only.maintenance?.ends_at ?? null, nowMs)}` : ''
  return `${counted(monitors, monitors)} ${be(monitors)} in maintenance${until}`
}

function counted(count: number, total: number): string {
  if (count === total)
    return total === 1 ? 'The monitor' : total === 2 ? 'Both monitors' : `All ${amount(total)} monitors`
  return count === 1 ? '1 monitor' : `${amount(count)} monitors`
}

/** "All monitors cannot be judged" could be read as "some can". */
const noneCanBeJudged = (count: number): string =>
  `${count === 2 ? 'Neither monitor' : `None of the ${amount(count)} monitors`} can be judged`

const be = (count: number): string => (count === 1 ? 'is' : 'are')
const clauses: Record<Standing, (count: number) => string> = {
  up: (count) => `${be(count)} up`,
  paused: (count) => `${be(count)} paused`,
  slow: (count) => `${be(count)} slow`,
  suspected: (count) => `${be(count)} suspected; other regions are testing now`,
  partial: (count) => `${be(count)} reached from some regions only`,
  down: (count) => `${be(count)} down`,
  unconfirmed: () => 'cannot be judged',
  recovering: (count) => `${be(count)} well again`,
  pending: (count) =>
    count === 1 ? 'waits for its first test to pass' : 'wait for their first test to pass',
}

/** Mail may be getting through at this very moment, so a plain "down" would look wrong. */
const comesAndGoes = (count: number): string => `${be(count)} down on and off`

/** The headline gives a time only for what wakes people, or has woken them. */
function sinceWords({ standing, monitors, since }: Alarming, nowMs: number): string {
  if (standing !== 'down' && standing !== 'unconfirmed' && standing !== 'recovering') return ''
  const firstMs = timeOf(since)
  if (Number.isNaN(firstMs)) return ''
  const unbroken = (words: string) => words.replaceAll(' ', '\u00a0')
  const [start, duration] = [unbroken(moment(firstMs, nowMs)), unbroken(howLong(nowMs - firstMs))]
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

/** Maintenance last: it needs nobody's attention. */
const inOrder = (counts: readonly Count[]): Count[] => [
  ...counts.filter(isAlarming),
  ...counts.filter((count) => !isAlarming(count)),
]

const word = (count: Count): string =>
  isAlarming(count) ? standingMark(count.standing).word.toLowerCase() : 'in maintenance'

/** The line on the probes below the headline; null where this key may not see them. */
export function probeSentence(probes: readonly Probe[] | null): { tone: Tone; text: string } | null {
  if (probes === null) return null
  const inService = probes.filter((probe) => probe.state !== 'retired')
  const connected = inService.filter((probe) => probe.state === 'connected').length
  if (inService.length === 0) return { tone: 'warn', text: 'no probe yet' }
  if (connected === 0) return { tone: 'bad', text: 'no probe is connected' }
  if (connected === inService.length)
    return { tone: 'good', text: `${connected} ${connected === 1 ? 'probe' : 'probes'} connected` }
  return { tone: 'warn', text: `${connected} of ${inService.length} probes connected` }
}

/** How fresh the picture is. */
export function freshnessSentence(lastResultAtMs: number | null, nowMs: number): string {
  return lastResultAtMs === null ? 'no result yet' : `last result ${ago(lastResultAtMs, nowMs)}`
}

/** The title of the browser tab: the state comes first, because a narrow tab shows only the beginning. */
export function tabTitle({ standings }: Counts, isLive: boolean): string {
  const number = (...which: string[]) =>
    standings.reduce((sum, { standing, monitors }) => (which.includes(standing) ? sum + monitors : sum), 0)
  const [down, doubt] = [number('down'), number('suspected', 'unconfirmed')]
  const state = down > 0 ? `✕ ${amount(down)} down` : doubt > 0 ? `? ${amount(doubt)} in doubt` : null
  const told = isLive ? state : state === null ? 'Not live' : `${state}, not live`
  return told === null ? 'Mailscout' : `${told} · Mailscout`
}

/** Why some monitors cannot be judged: stands below the headline. */
export function whyUnconfirmed(open: readonly Incident[]): string {
  const unconfirmed = open.filter(({ kind }) => kind === 'unconfirmed')
  const failing = unconfirmed.filter(({ every_test_failed }) => every_test_failed).length
  if (failing === 0) return 'too few healthy probes'
  const which =
    failing === unconfirmed.length ? 'every test fails' : `for ${amount(failing)} of them every test fails`
  return `${which}, and too few healthy probes can confirm it`
}
