/** Everything that can stop a claimed notification before it is sent, in order. */
import { isBeyondPlan } from '../../core/alerting/drill-limits.ts'
import { perDayMax } from '../../core/notifications/channels.ts'
import { isTooLate } from '../../core/notifications/retries.ts'
import { readDrillUse } from '../../store/alerting/drills.ts'
import type { Sql } from '../../store/db/connection.ts'
import type { SendingFacts } from '../../store/notifications/destinations.ts'
import {
  type ClaimedNotification,
  cancelClaimed,
  failAttempt,
  holdClaimed,
} from '../../store/notifications/outbox.ts'
import { type DatabaseContext, inTransaction } from '../context.ts'
import { optOut } from './opt-outs.ts'
import { logOutcome } from './record-attempt.ts'
import type { Stop } from './stage.ts'
import {
  awaitsCheck,
  coveredByAlert,
  endWithoutOpening,
  type Queued,
  readQueued,
  removedWhileHeld,
} from './warning-stages.ts'

type Candidate = { sql: Sql; notification: ClaimedNotification; facts: SendingFacts; queued: Queued | null }
type Stage = (candidate: Candidate) => Stop | null | Promise<Stop | null>

const stages: readonly Stage[] = [
  endWithoutOpening,
  removedWhileHeld,
  coveredByAlert,
  awaitsCheck,
  tooLate,
  disabled,
  optedOutEarlier,
  overDailyLimit,
  beyondDrill,
]

/** The first stop, or null to send the notification. */
export async function findStop(
  { database }: DatabaseContext,
  notification: ClaimedNotification,
  facts: SendingFacts,
): Promise<Stop | null> {
  const sql = database.system
  const candidate = { sql, notification, facts, queued: await readQueued(sql, notification) }
  for (const stage of stages) {
    const stop = await stage(candidate)
    if (stop !== null) return stop
  }
  return null
}

export const recordStop = (context: DatabaseContext, notification: ClaimedNotification, stop: Stop) =>
  inTransaction(context, async (tx) => {
    const { sql, coordinatorId } = { ...context, ...tx }
    if (stop.action === 'hold') await holdClaimed(sql, notification, coordinatorId, stop)
    else if (stop.action === 'cancel') await cancelClaimed(sql, notification, coordinatorId, stop.said)
    else {
      const { id: page, channel, address } = notification
      tx.logger.warn({ page, channel, address, reason: stop.said }, 'a notification was not sent')
      await failAttempt(sql, notification, coordinatorId, { delayMs: null, error: stop.said, inDoubt: false })
      await logOutcome(tx, notification, 'page_failed', { error: stop.said })
    }
    await stop.also?.(tx)
  })

const fail = (said: string): Stop => ({ action: 'fail', said })

function tooLate({ notification }: Candidate): Stop | null {
  return isTooLate(notification) ? fail('it could not be sent in time') : null
}

function disabled({ facts: { disabled_reason } }: Candidate): Stop | null {
  return disabled_reason === null ? null : fail(`it is disabled: ${disabled_reason}`)
}

function optedOutEarlier({ notification: { address }, facts: { opt_out_gateway } }: Candidate): Stop | null {
  if (opt_out_gateway === null) return null
  return { ...fail('the number has opted out of SMS'), also: (tx) => optOut(tx, address, opt_out_gateway) }
}

function overDailyLimit({ notification: { channel }, facts }: Candidate): Stop | null {
  const max = perDayMax[channel]
  if (max === undefined || facts.accepted_today < max) return null
  return fail(`there were ${max} notifications by ${channel} about this customer in 24 hours`)
}

async function beyondDrill({ sql, notification }: Candidate): Promise<Stop | null> {
  const { drill_id, channel } = notification
  if (!drill_id || !isBeyondPlan(channel, await readDrillUse(sql, drill_id, notification))) return null
  return fail('the drill has sent all the messages of its preview')
}
