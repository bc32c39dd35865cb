/** The status of a check as users see it, across all locations. */
import type { SummaryCheck } from '../../../common/deliverability/checks.ts'
import { errorsOf, type Observation, type Tally } from './tally.ts'

/** Worst first. `unknown` comes before `good`, so that a blocklist that cannot be queried is not hidden. */
export const statuses = ['bad', 'suspected', 'advice', 'unknown', 'good'] as const
export type Status = (typeof statuses)[number]
export type Summary = Partial<Record<SummaryCheck, Status>>

/** `seen` is the observation that explains the status. */
export function statusOf(tally: Tally): { status: Status; seen: Observation | undefined } {
  if (tally.problem !== null) return { status: 'bad', seen: tally.problem.seen }
  const [error] = errorsOf(tally)
  if (error !== undefined) return { status: 'suspected', seen: error }
  const seen = tally.observations.find(({ status }) => status !== 'unknown')
  if (seen === undefined) return { status: 'unknown', seen: tally.observations[0] }
  return { status: seen.status === 'good' && seen.code === undefined ? 'good' : 'advice', seen }
}

export function mergeSummaries(summaries: readonly Summary[]): Summary {
  const worstLast = summaries
    .flatMap((summary) => Object.entries(summary))
    .toSorted(([, a], [, b]) => statuses.indexOf(b) - statuses.indexOf(a))
  return Object.fromEntries(worstLast)
}

/** A record that works is good here even with advice on a part, or it would count as lacking. */
export const summaryOf = (tallies: readonly Tally[]): Summary =>
  mergeSummaries(
    tallies.map((tally) => {
      const { status, seen } = statusOf(tally)
      return { [tally.check]: seen?.status === 'good' ? 'good' : status }
    }),
  )

/** The status of a whole domain. Advice is ignored: it is not a problem, and nearly every domain has some. */
export function overallStatus(summary: Summary): Exclude<Status, 'advice'> {
  const all = Object.values(summary)
  const trouble = (['bad', 'suspected'] as const).find((status) => all.includes(status))
  return trouble ?? (all.includes('good') ? 'good' : 'unknown')
}
