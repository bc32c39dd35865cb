/** Ends a drill, and reads what has become of it. The alerting engine does the rest. */
import type { Person } from '../../core/access/signature.ts'
import { teamId } from '../../core/access/team.ts'
import { plannedMessages, statusOfDrill } from '../../core/alerting/drill.ts'
import { type LadderAlert, withStatus } from '../../core/alerting/ladder.ts'
import {
  type DrillMessageRow,
  type DrillRow,
  listDrillMessages,
  markEnded,
} from '../../store/alerting/drills.ts'
import { reviewSubjects } from '../../store/alerting/reviews.ts'
import type { Sql } from '../../store/db/connection.ts'
import { RunTooLarge, readInputs } from './read-inputs.ts'

/** False if it has ended already. */
export async function endDrill(
  sql: Sql,
  id: string,
  ending: 'acknowledged' | 'stopped',
  by: Person,
  isStaff = false,
) {
  if (!(await markEnded(sql, id, ending, by, isStaff))) return false
  await reviewSubjects(sql, [id])
  return true
}

export type DrillMessage = LadderAlert & { answered_ms: number | null }

/** Those that were sent, and then those that are still to come. */
export async function readDrillMessages(sql: Sql, drill: DrillRow): Promise<DrillMessage[]> {
  // In this order, a step that is taken meanwhile appears twice rather than not at all.
  const planned = statusOfDrill(drill, drill.now_ms) === 'running' ? await readPlanned(sql, drill) : []
  const sent = (await listDrillMessages(sql, drill.id)).map(asMessage)
  const isSent = ({ step, address }: LadderAlert) =>
    sent.some((one) => one.step === step && one.address === address)
  return [...sent, ...planned.filter((one) => !isSent(one)).map((one) => ({ ...one, answered_ms: null }))]
}

/** The end of a drill cancels a message that is being retried, and what counts is that it failed. */
function asMessage(row: DrillMessageRow): DrillMessage {
  const state = row.state === 'cancelled' && row.error !== null ? 'failed' : row.state
  const delivery = row.answered_ms === null ? row.delivery : 'delivered'
  const proven = row.answered_ms === null ? state : 'accepted'
  return { ...withStatus({ ...row, state: proven, delivery }), answered_ms: row.answered_ms }
}

/** Beyond any drill that may start. Its policy may have grown since. */
const sizeMax = 6000

async function readPlanned(sql: Sql, { id, customer_id, now_ms }: DrillRow): Promise<LadderAlert[]> {
  try {
    const chosen = [{ id, is_warning: false, is_drill: true }]
    const { subjects, people } = await readInputs(sql, customer_id, chosen, { now_ms, sizeMax })
    const facts = { ...people, now_ms, is_team: customer_id === teamId }
    return subjects.flatMap((subject) => plannedMessages(subject, facts))
  } catch (error) {
    if (error instanceof RunTooLarge) return []
    throw error
  }
}
