/** "Alert the next person": makes the next step of an escalation due now. */

import { teamId } from '../../core/access/team.ts'
import { type StepCursor, stepAfter } from '../../core/alerting/escalation.ts'
import { Recipients, recipientsOf } from '../../core/alerting/recipients.ts'
import { findEscalation, saveProgress } from '../../store/alerting/escalations.ts'
import { lockOwner, reviewSubjects } from '../../store/alerting/reviews.ts'
import { readPolicies } from '../../store/alerting/subjects.ts'
import { announce } from '../../store/db/announce.ts'
import { databaseNowMs } from '../../store/db/clock.ts'
import type { Sql } from '../../store/db/connection.ts'
import type { PhoneLink } from '../../store/notifications/phone-links.ts'
import type { Transaction } from '../context.ts'
import { logIncidentEvent } from '../incidents/incident-log.ts'
import { readPeople } from './people.ts'

/** `due_ms`: when the step is due by itself. `held`: the escalation is on hold for maintenance. */
export type NextCall = StepCursor & { names: string[]; to_ids: Record<string, string>; held: boolean }

export const ownerOf = ({ is_team, customer_id }: PhoneLink): string => (is_team ? teamId : customer_id)

/** The next step that alerts a destination other than the link's, or null if there is none. */
export async function findNextCall(sql: Sql, link: PhoneLink): Promise<NextCall | null> {
  const escalation = await findEscalation(sql, ownerOf(link), link.incident_id)
  const [policy] = await readPolicies(sql, ownerOf(link), [link.incident_id])
  if (link.is_operator || policy === undefined || escalation === undefined || escalation.is_acknowledged)
    return null
  const people = await readPeople(sql, ownerOf(link), [policy])
  const recipients = new Recipients({ ...people, now_ms: await databaseNowMs(sql) })
  let next = escalation.progress.next ?? null
  // One pass through the steps is enough, because later rounds alert the same people.
  for (let left = policy.steps.length; next !== null && left > 0; left--) {
    const others = recipients
      .methodsOf(policy.steps[next.step])
      .filter(({ address }) => address !== link.address)
    const { to: names, to_ids } = recipientsOf(others)
    if (others.length > 0) return { ...next, names, to_ids, held: escalation.held === true }
    next = stepAfter(policy, next, next.due_ms)
  }
  return null
}

/** `shown` is the step that the person saw. False if it is already due or done, or the escalation ended. */
export async function callNext(tx: Transaction, link: PhoneLink, shown: Pick<StepCursor, 'step' | 'round'>) {
  const { sql } = tx
  const { customer_id, incident_id: id, who, who_id, is_team } = link
  await lockOwner(sql, ownerOf(link))
  const next = await findNextCall(sql, link)
  const nowMs = await databaseNowMs(sql)
  if (next === null || next.held || next.due_ms <= nowMs) return false
  const { step, round, names, to_ids } = next
  if (step !== shown.step || round !== shown.round) return false
  const { progress } = (await findEscalation(sql, ownerOf(link), id)) ?? {}
  await saveProgress(sql, ownerOf(link), id, {
    ...progress,
    hastened: { step, round },
    next: { step, round, due_ms: nowMs },
  })
  await reviewSubjects(sql, [id])
  const detail = { by: who, by_id: who_id, to: names, to_ids }
  if (!is_team) await logIncidentEvent(tx, { customer_id, id }, nowMs, 'next_called', detail)
  await announce(sql, 'live', { kind: 'incident', customer_id, id })
  return true
}
