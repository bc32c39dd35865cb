/** Turns what is stored about an incident or warning into the facts that the alerting engine works with. */

import type { Kind } from '../../../common/monitor-types/kinds.ts'
import type { MonitorStatus, VoteView } from '../evaluation/evidence.ts'
import { type OutageTimes, outageOf } from '../history/outage.ts'
import type { Cause } from '../incidents/cause.ts'
import type { Delay } from '../incidents/delay.ts'
import { maintenanceGraceMs } from '../monitors/maintenance.ts'
import type { Ending } from '../notifications/alert.ts'
import type { Acknowledgement, AlertedIncident, AlertSubject, IncidentSubject } from './inputs.ts'

export type StoredAcknowledgement = {
  acknowledged_ms: number | null
  acknowledged_by: string | null
  acknowledged_by_id?: string | null
  acknowledged_contact_id: string | null
}

export type StoredIncident = OutageTimes & {
  status: AlertedIncident['status']
  code: string
  cause: Cause
  votes: VoteView[]
  flapping: boolean
  opened_ms: number
  down_ms: number | null
  corroborated_ms: number | null
  /** When the operator acknowledged it while it was unconfirmed. */
  put_off_ms: number | null
  /** Who did. Only for messages to the operator. */
  shown_by: string | null
  /** It ended without a recovery. */
  closed: boolean
  /** The log event that ended it. Null while it is open. */
  ending: Ending | null
  ending_detail: { votes?: VoteView[]; delay?: Delay | null } | null
  monitor_kind: Kind
  is_paused: boolean
  monitor_status: MonitorStatus | null
  open_period_s: number
  slow_s: number
  timeout_s: number
}

export const acknowledgementOf = (stored: StoredAcknowledgement): Acknowledgement | null =>
  stored.acknowledged_ms === null
    ? null
    : {
        at_ms: stored.acknowledged_ms,
        by: stored.acknowledged_by ?? '',
        ...(stored.acknowledged_by_id && { by_id: stored.acknowledged_by_id }),
        contact_id: stored.acknowledged_contact_id,
      }

type IncidentFacts = Pick<
  IncidentSubject,
  'incident' | 'since_ms' | 'opened_ms' | 'is_failing' | 'end' | 'grace_ms'
>

export function incidentFactsOf(stored: StoredIncident): IncidentFacts {
  const { status, corroborated_ms, put_off_ms } = stored
  return {
    since_ms: stored.since_ms,
    opened_ms: stored.opened_ms,
    is_failing: status === 'down' || corroborated_ms !== null,
    end: endOf(stored),
    grace_ms: maintenanceGraceMs(stored),
    incident: {
      status,
      code: stored.code,
      cause: stored.cause,
      votes: stored.votes,
      monitor_kind: stored.monitor_kind,
      flapping: stored.flapping,
      ...(status === 'down' && { outage: outageOf(stored) }),
      down_ms: stored.down_ms,
      corroborated_ms,
      put_off: put_off_ms === null ? null : { at_ms: put_off_ms, by: stored.shown_by ?? 'the operator' },
      monitor_status: stored.is_paused ? null : stored.monitor_status,
    },
  }
}

function endOf({
  resolved_ms,
  first_pass_ms,
  closed,
  ending,
  ending_detail,
}: StoredIncident): AlertSubject['end'] {
  if (resolved_ms === null) return null
  const { votes = [], delay = null } = ending_detail ?? {}
  const passedMs = closed ? null : first_pass_ms
  return {
    at_ms: resolved_ms,
    recovered_ms: passedMs ?? resolved_ms,
    by: ending ?? 'resolved',
    votes,
    delay,
  }
}
