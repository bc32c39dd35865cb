/**
 * Loads the input of one run of the alerting engine. A request for a run is a row of `alert_reviews`, and its
 * owner is a customer or the operator's on-call team.
 */
import { teamId } from '../../core/access/team.ts'
import { withoutSuspects } from '../../core/alerting/failed-runs.ts'
import { withTheirGroups } from '../../core/alerting/groups.ts'
import type { RunInput } from '../../core/alerting/inputs.ts'
import { deferEdit, dropReviews, type Review } from '../../store/alerting/reviews.ts'
import { countDestinationsMax, listLive } from '../../store/alerting/subjects.ts'
import type { Sql } from '../../store/db/connection.ts'
import type { Transaction } from '../context.ts'
import { findGroups } from './find-groups.ts'
import { readInputs, refuseLargeRun, subjectSize } from './read-inputs.ts'
import type { Safeguards } from './safeguards.ts'

/** The due requests of one owner. `isIsolated`: the last run threw (core/alerting/failed-runs.ts). */
export type RunRequests = {
  owner_id: string
  now_ms: number
  reviews: readonly Review[]
  isIsolated: boolean
}

export type LoadedRun = Omit<RunInput, keyof Safeguards> & {
  /** The customer's incidents that show an acknowledgement. */
  shownAcknowledged: Set<string>
  /** By subject, whether maintenance held it in the last run. */
  wasHeld: Map<string, boolean | null>
}

/**
 * Limits on one run. Its size estimates its cost: the length of the longest list that it reads, or its
 * subjects times their destinations and maintenance windows. A run that reaches `sizeMax` throws. Subjects
 * beyond `subjectsMax` are left for later runs.
 */
export type RunLimits = { sizeMax?: number; subjectsMax?: number }

/** How many of the owner's subjects fit into a run of this size, assuming that every step is executed. */
export const subjectsPerRun = async (sql: Sql, ownerId: string, size: number): Promise<number> =>
  Math.ceil(size / (subjectSize + (await countDestinationsMax(sql, ownerId))))

/**
 * Reads the subjects that the requests concern, with their groups, and removes those requests.
 * @throws RunTooLarge
 */
export async function loadRun(
  tx: Transaction,
  { owner_id: ownerId, now_ms, reviews, isIsolated }: RunRequests,
  limits: RunLimits,
): Promise<LoadedRun> {
  const { sql } = tx
  const { sizeMax = null, subjectsMax } = limits
  const is_team = ownerId === teamId
  const marked = new Set(reviews.flatMap(({ subject_id }) => subject_id ?? []))
  const edited = new Set(
    reviews.flatMap(({ subject_id, customer_id }) => (subject_id === null ? customer_id : [])),
  )
  const live = await (edited.size > 0 ? listLive : findGroups)(sql, ownerId, [...marked], sizeMax)
  const editedIds = live.flatMap(({ id, customer_id }) => (edited.has(customer_id) ? id : []))
  const due = withTheirGroups(
    withoutSuspects(live, marked, isIsolated),
    [...marked, ...editedIds],
    subjectsMax,
  )
  refuseLargeRun(Math.max(live.length, due.length * subjectSize), sizeMax)
  const ids = due.map(({ id }) => id)
  const deleted = marked.difference(new Set(live.map(({ id }) => id)))
  const [, , { rows, subjects, people }] = await Promise.all([
    dropReviews(sql, ownerId, [...ids, ...deleted]),
    deferEdit(sql, ownerId, [...new Set(editedIds).difference(new Set(ids))]),
    readInputs(sql, ownerId, due, { now_ms, edited, sizeMax }),
  ])
  const shown = rows.flatMap(({ id, shows_acknowledged }) => (shows_acknowledged && !is_team ? id : []))
  const wasHeld = new Map(rows.map(({ id, held }) => [id, held]))
  return { now_ms, is_team, subjects, ...people, shownAcknowledged: new Set(shown), wasHeld }
}
