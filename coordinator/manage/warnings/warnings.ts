import { MailscoutError } from '../../../common/errors.ts'
import { personOf } from '../../core/access/signature.ts'
import { teamId } from '../../core/access/team.ts'
import { aboutIdsOf } from '../../core/warnings/alerts.ts'
import type { SubjectType } from '../../core/warnings/evidence.ts'
import { subjectOf } from '../../core/warnings/kinds.ts'
import { factsOfFault } from '../../core/warnings/shared-faults.ts'
import { nameOfWarning } from '../../core/warnings/warning.ts'
import { acknowledgeFault } from '../../flow/warnings/cover.ts'
import type { Sql } from '../../store/db/connection.ts'
import { lockMonitorForChange } from '../../store/monitors/monitors.ts'
import { lockReporter, scheduleReporterReview } from '../../store/reporters/reviews.ts'
import { lockDestination, scheduleDestinationReviews } from '../../store/warnings/destinations.ts'
import { cancelNotifications } from '../../store/warnings/notifications.ts'
import { requestReview } from '../../store/warnings/reviews.ts'
import { findWarning, type WarningRow } from '../../store/warnings/rows.ts'
import {
  acknowledgeWarnings,
  announceWarnings,
  lockInstallation,
  saveWarning,
} from '../../store/warnings/warnings.ts'
import { type Actor, audit, type ById, readLocked, type Tx } from '../actor.ts'
import { found } from '../errors.ts'

type Handling = Record<'lock' | 'review', (sql: Sql, id: string, customer_id: string) => Promise<unknown>>

/** The coordinators review the probes and the installation every few seconds anyway. */
const ofInstallation: Handling = { lock: lockInstallation, review: async () => {} }

const bySubject: Record<SubjectType, Handling> = {
  monitor: {
    lock: (sql, id, customer_id) => lockMonitorForChange(sql, customer_id, id),
    review: (sql, monitor_id, customer_id) => requestReview(sql, { customer_id, monitor_id }),
  },
  reporter: { lock: lockReporter, review: (sql, id) => scheduleReporterReview(sql, id, 0) },
  destination: { lock: lockDestination, review: (sql, id) => scheduleDestinationReviews(sql, [id], 0) },
  probe: ofInstallation,
  installation: ofInstallation,
}

const onSubject = (sql: Sql, verb: keyof Handling, { kind, subject_id, customer_id }: WarningRow) =>
  bySubject[subjectOf(kind)][verb](sql, subject_id ?? '', customer_id)

const lockedWarning = ({ sql }: Tx, actor: Actor, id: string): Promise<WarningRow> =>
  readLocked(
    async () => found(await findWarning(sql, actor.customer_id, id), 'warning'),
    (row) => onSubject(sql, 'lock', row),
  )

function auditWarning(tx: Tx, actor: Actor, verb: string, warning: WarningRow): Promise<void> {
  const { id, customer_id, kind, subject_id } = warning
  const subject = {
    name: nameOfWarning(warning),
    ...(subject_id && { [`${subjectOf(kind)}_id`]: subject_id }),
  }
  const owned = { id, customer_id: customer_id === teamId ? null : customer_id, ...aboutIdsOf(warning) }
  return audit(tx, actor, `finding.${verb}`, owned, { ...subject, kind })
}

/** Idempotent. */
export async function acknowledgeWarning(tx: Tx, actor: Actor, { id }: ById): Promise<WarningRow> {
  const warning = await lockedWarning(tx, actor, id)
  if (warning.acknowledged_ms !== null) return warning
  if (warning.closed_ms !== null)
    throw new MailscoutError('CONFLICT', 'This warning is closed: only an open one can be acknowledged')
  if (subjectOf(warning.kind) === 'monitor')
    await acknowledgeWarnings(
      tx.sql,
      { ...warning, monitor_id: warning.subject_id ?? '' },
      personOf(actor),
      actor.customer_id === null,
    )
  else if (factsOfFault(warning).covers) await acknowledgeFault(tx, warning, personOf(actor))
  else
    throw new MailscoutError('CONFLICT', 'This warning neither escalates nor costs a quorum: mute it instead')
  await auditWarning(tx, actor, 'acknowledge', warning)
  return found(await findWarning(tx.sql, actor.customer_id, id), 'warning')
}

/** Idempotent. */
export async function muteOrUnmuteWarning(
  tx: Tx,
  actor: Actor,
  { id, verb }: ById & { verb: 'mute' | 'unmute' },
): Promise<WarningRow> {
  const { sql } = tx
  const before = await lockedWarning(tx, actor, id)
  const mutes = verb === 'mute'
  if (mutes === (before.muted_ms !== null)) return before
  // A flapping warning may be closed at this moment and open again with the next test.
  if (before.closed_ms !== null && !before.flapping)
    throw new MailscoutError('CONFLICT', `This warning is closed: only an open one can be ${verb}d`)
  const after = mutes
    ? {
        ...before,
        muted_ms: before.now_ms,
        muted_by: actor.name,
        muted_by_id: personOf(actor).id,
        muted_by_staff: actor.customer_id === null,
        notified: (await cancelNotifications(sql, before)) && before.notified,
      }
    : { ...before, muted_ms: null, muted_by: null }
  await saveWarning(sql, after)
  if (!mutes) await onSubject(sql, 'review', after)
  await announceWarnings(sql, [after])
  await auditWarning(tx, actor, verb, after)
  return after
}
