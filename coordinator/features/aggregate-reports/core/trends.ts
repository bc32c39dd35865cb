/** Finds what has changed for the worse in a domain's trusted reports. The warnings are based on it. */
import { dayMs } from '../../../../common/durations.ts'
import type { Cause } from './advice.ts'
import { causesOf } from './causes.ts'
import { type Day, type Flow, limitFailures } from './day.ts'
import { grouperOf } from './groups.ts'
import { passes, type ReportKind, reportKinds, sumOf } from './report.ts'
import { otherSenders } from './sender.ts'

type Failing = { since: string; last_on: string; failed: number; total: number }
export type FailingSender = Failing & { sender: string; cause: Cause }
export type FailingTls = Failing & { mx: string; reason: string }
/** Reports of this kind arrive regularly, and count as stopped at `overdue_ms`. */
export type Rhythm = { kind: ReportKind; last_ms: number; overdue_ms: number }

export type Trends = {
  failing: FailingSender[]
  /** The own senders whose latest mail passed. */
  passing: string[]
  tls: FailingTls | null
  rhythms: Rhythm[]
}

/** Long enough to remember a service that sends once a month. */
export const trendDays = 70

/** Fewer messages or sessions than this prove nothing. */
const countMin = 5
const tlsFailedShareMin = 0.05
const regularDaysMin = 7
const silentDaysMin = 4

/** `days`: oldest first. */
export function findTrends(domain: string, days: readonly Day[]): Trends {
  const senders = [...ownMail(domain, days)].map(([sender, history]) => {
    const failure = findFailure(domain, sender, history) ?? findFailingKey(domain, sender, history)
    return { sender, failure, isPassing: failure === null && !history.slice(-1).some(isBad) }
  })
  return {
    failing: senders.flatMap(({ failure }) => failure ?? []),
    passing: senders.flatMap(({ sender, isPassing }) => (isPassing ? sender : [])),
    tls: findTlsFailure(days),
    rhythms: reportKinds.flatMap((kind) => rhythmOf(kind, days) ?? []),
  }
}

type SenderDay = { date: string; passed: number; failed: number; flows: Flow[] }

const isBad = ({ passed, failed }: SenderDay): boolean => failed > passed

function senderDay(date: string, flows: Flow[]): SenderDay {
  const passed = sumOf(flows.filter(passes), ({ messages }) => messages)
  return { date, flows, passed, failed: sumOf(flows, ({ messages }) => messages) - passed }
}

function ownMail(domain: string, days: readonly Day[]): Map<string, SenderDay[]> {
  const groupOf = grouperOf(domain, days)
  const senders = new Map<string, SenderDay[]>()
  for (const { date, sum } of days) {
    const own = sum.flows.filter((flow) => flow.sender !== otherSenders && groupOf(flow) === 'own')
    for (const [sender, flows] of Map.groupBy(own, (flow) => flow.sender))
      senders.set(sender, [...(senders.get(sender) ?? []), senderDay(date, flows)])
  }
  return senders
}

/** Its passing mail must have given way to failing mail. Forged mail only adds to what passes. */
function findFailure(domain: string, sender: string, history: readonly SenderDay[]): FailingSender | null {
  const start = history.findLastIndex((day) => !isBad(day)) + 1
  const good = history.slice(0, start).filter((day) => !isBad(day))
  const bad = history.slice(start)
  const usual = good.map(({ passed }) => passed).sort((a, b) => a - b)[Math.floor((good.length - 1) / 2)] ?? 0
  const passed = sumOf(bad, (day) => day.passed)
  const failed = sumOf(bad, (day) => day.failed)
  const usedToPass = sumOf(good, (day) => day.passed) >= countMin
  // A quiet day may have nothing but a few forwarded messages, and a day's first report may be a small one.
  const isEnough = failed >= countMin && bad.some((day) => day.failed >= usual / 2)
  if (!usedToPass || !isEnough || passed / bad.length > usual / 2) return null
  const [worst] = causesOf(domain, bad.at(-1)?.flows ?? [])
  if (worst === undefined) return null
  const cause = { code: worst.code, name: worst.name, selector: worst.selector }
  return { sender, cause, ...spanOf(bad), failed, total: passed + failed }
}

/** One service may send for several applications, each with its own key. A new key ends a failure. */
function findFailingKey(domain: string, sender: string, history: readonly SenderDay[]): FailingSender | null {
  const selectorsIn = (some: readonly SenderDay[]) =>
    new Set(some.flatMap(({ flows }) => flows.filter(passes).map(({ selector }) => selector)))
  for (const selector of selectorsIn(history)) {
    const ofKey = history
      .map(({ date, flows }) =>
        senderDay(
          date,
          flows.filter((flow) => flow.selector === selector),
        ),
      )
      .filter(({ flows }) => flows.length > 0)
    const failure = selector === '' ? null : findFailure(domain, sender, ofKey)
    if (failure === null) continue
    const before = selectorsIn(history.filter(({ date }) => date < failure.since))
    if (selectorsIn(history.filter(({ date }) => date >= failure.last_on)).isSubsetOf(before)) return failure
  }
  return null
}

const spanOf = (days: readonly { date: string }[]) => ({
  since: days[0]?.date ?? '',
  last_on: days.at(-1)?.date ?? '',
})

/** It takes two reported days in a row to begin, and to end: senders that report first may see no failure. */
function findTlsFailure(days: readonly Day[]): FailingTls | null {
  const reported = days.filter(({ sum }) => sum.tls.sessions > 0)
  const hasFailed = reported.map(({ sum: { tls } }) => tls.failed >= tls.sessions * tlsFailedShareMin)
  const end = hasFailed.findLastIndex((failed, n) => !failed && hasFailed[n - 1] === false)
  const start = hasFailed.findIndex((failed, n) => n > end && failed && hasFailed[n + 1] === true)
  if (start < 0) return null
  const bad = reported.slice(start, hasFailed.lastIndexOf(true) + 1)
  const failed = sumOf(bad, ({ sum }) => sum.tls.failed)
  if (failed < countMin) return null
  const [{ mx, reason } = { mx: '', reason: '' }] = limitFailures(bad.flatMap(({ sum }) => sum.tls.failures))
  return { mx, reason, ...spanOf(bad), failed, total: sumOf(bad, ({ sum }) => sum.tls.sessions) }
}

/** A domain that sends no mail gets no reports, so it may pause for twice as long as it has before. */
function rhythmOf(kind: ReportKind, days: readonly Day[]): Rhythm | null {
  const arrivals = days.flatMap(({ sum }) => sum.received_ms[kind] ?? []).sort((a, b) => a - b)
  const last_ms = arrivals.at(-1)
  if (last_ms === undefined || new Set(arrivals.map((ms) => Math.floor(ms / dayMs))).size < regularDaysMin)
    return null
  const pausesMs = arrivals.map((ms, n) => ms - (arrivals[n - 1] ?? ms))
  return { kind, last_ms, overdue_ms: last_ms + Math.max(silentDaysMin * dayMs, 2 * Math.max(...pausesMs)) }
}
