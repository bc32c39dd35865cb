/** The one sender of warnings: their opening, unless the alerting engine escalates them, and their end. */
import { minuteMs } from '../../../common/durations.ts'
import { uuidv7 } from '../../../common/runtime.ts'
import { isSystem } from '../../core/notifications/channels.ts'
import { alertOf, type NamedSubject } from '../../core/warnings/alerts.ts'
import type { Situation } from '../../core/warnings/evidence.ts'
import { kindOf, ownKindOf } from '../../core/warnings/kinds.ts'
import { isSevere, whatIsDue } from '../../core/warnings/notify.ts'
import { endOfSummary } from '../../core/warnings/summary.ts'
import type { Warning } from '../../core/warnings/warning.ts'
import { insertGathered, leaveSummaries, readUnsent } from '../../store/warnings/gathered.ts'
import { lockSharedWarnings } from '../../store/warnings/same-server.ts'
import { setNotified } from '../../store/warnings/warnings.ts'
import type { Transaction } from '../context.ts'
import { logIncidentEvent } from '../incidents/incident-log.ts'
import { writeNotifications } from '../notifications/write-notifications.ts'
import { type Audience, operatorAudience, type Recipient, warnedOf } from './audience.ts'

export type Subject = NamedSubject & {
  /** Its owner: a customer, or the team for what is the operator's. */
  owner_id: string
  /** For messages to the team about a customer's monitor or reporter. */
  customer?: { id: string; name: string } | undefined
  situation: Situation
  /** The audience of its owner. The operator's probes and installation need none. */
  audienceOf?(warning: Warning): Audience
}

/** `is_changed`: the warning's `notified` has changed. `wait_ms`: when to try a notification that waits. */
export type Sent = { is_changed?: boolean; wait_ms?: number }

const heldEndRecheckMs = 5 * minuteMs

/** Sends whatever is due. `warning` must be stored as given, and its subject locked. */
export async function sendWarning(tx: Transaction, subject: Subject, warning: Warning): Promise<Sent> {
  const { now_ms } = subject.situation
  const ofOwner = kindOf(warning.kind).recipients === 'operator' ? undefined : subject.audienceOf?.(warning)
  const audience = ofOwner ?? operatorAudience(tx, warning, now_ms)
  if (await withdrawMisdirected(tx, warning, audience))
    return { ...(await sendWarning(tx, subject, { ...warning, notified: false })), is_changed: true }
  // While the condition is seen, the opening stays due for whoever lacks it, acknowledged or not.
  const isSeen = (warning.gone_ms ?? warning.unobserved_since_ms) === null
  const catchesUp = audience.asked === 'while_seen' && warning.closed_ms === null
  const owed = catchesUp ? { ...warning, notified: !isSeen, acknowledged_ms: null } : warning
  if (whatIsDue(owed, null, now_ms).action === 'nothing') return {}
  const due = whatIsDue(owed, (await audience.maintenance?.()) ?? null, now_ms)
  if (due.action === 'wait') return { wait_ms: due.until_ms }
  const opens = due.action === 'send_opening'
  if (!opens && (await audience.holdsEnd?.())) return { wait_ms: now_ms + heldEndRecheckMs }
  const all = await (opens ? audience.toWarn() : warnedOf(tx, warning))
  // A program would keep its alert or ticket open without the end of a muted warning.
  const recipients = due.action === 'skip_clearing' ? all.filter(({ channel }) => isSystem(channel)) : all
  if (opens && recipients.length === 0 && audience.asked !== 'once') return {}
  if (!kindOf(warning.kind).isSummarized) await write(tx, subject, warning, recipients)
  else if (opens) await gather(tx, subject, warning, recipients)
  else await writeSummarizedEnd(tx, subject, warning, recipients)
  if (warning.notified === opens) return {}
  await setNotified(tx.sql, warning.id, opens)
  return { is_changed: true }
}

/** Takes back an opening that waits for a summary, if its recipients have changed. Returns whether it did. */
async function withdrawMisdirected({ sql }: Transaction, warning: Warning, audience: Audience) {
  const { id, kind, notified, closed_ms } = warning
  if (!kindOf(kind).isSummarized || !notified || closed_ms !== null) return false
  // Most reviews end here, without the lock.
  if ((await readUnsent(sql, id)).length === 0) return false
  await lockSharedWarnings(sql)
  const unsent = await readUnsent(sql, id)
  const wanted = await audience.toWarn()
  const isSame =
    unsent.length === new Set(wanted.map(({ address }) => address)).size &&
    unsent.every((one) =>
      wanted.some((to) => to.address === one.address && to.contact_method_id === one.contact_method_id),
    )
  if (unsent.length === 0 || isSame) return false
  await leaveSummaries(sql, id)
  await setNotified(sql, id, false)
  return true
}

function alertFor(ownerId: string | null, subject: Subject, warning: Warning) {
  const { customer, situation } = subject
  const alert = alertOf(warning, subject, situation)
  return customer !== undefined && customer.id !== ownerId ? { ...alert, customer } : alert
}

/** Leaves the opening to summaries.ts. */
async function gather(tx: Transaction, subject: Subject, warning: Warning, recipients: Recipient[]) {
  const rows = recipients.map(({ owner_id, needs_allowance = false, ...destination }) => ({
    ...destination,
    id: uuidv7(tx.runtime),
    customer_id: owner_id,
    about_id: subject.owner_id,
    finding_id: warning.id,
    alert: alertFor(owner_id, subject, warning),
    is_severe: isSevere(warning),
    needs_allowance,
  }))
  await insertGathered(tx.sql, warning.id, rows)
}

/** A summary has one end, with the last of its warnings. */
async function writeSummarizedEnd(
  tx: Transaction,
  subject: Subject,
  warning: Warning,
  recipients: Recipient[],
) {
  const summaries = await leaveSummaries(tx.sql, warning.id)
  const warnedAlone = recipients.filter((to) => !summaries.some(({ address }) => address === to.address))
  await write(tx, subject, warning, warnedAlone)
  for (const { address, opening, is_last } of summaries) {
    const to = recipients.find((one) => one.address === address)
    if (to === undefined || !is_last) continue
    const alert = endOfSummary(opening)
    await writeNotifications(tx, { customer_id: to.owner_id, id: null }, { kind: alert.type, alert }, [to])
  }
}

async function write(
  tx: Transaction,
  subject: Subject,
  warning: Warning,
  recipients: Recipient[],
): Promise<void> {
  const { situation } = subject
  const concerned =
    warning.closed_ms === null ? ownKindOf(warning.kind)?.concerns?.(warning.facts) : undefined
  const incidentId = concerned?.incident_id ?? null
  for (const [owner_id, to] of Map.groupBy(recipients, (one) => one.owner_id)) {
    const alert = alertFor(owner_id, subject, warning)
    const scope = { customer_id: owner_id, id: incidentId, finding_id: warning.id }
    await writeNotifications(tx, scope, { kind: alert.type, alert }, to)
    if (owner_id === null || incidentId === null) continue
    const detail = { kind: alert.type, to: ['operator'] }
    await logIncidentEvent(tx, { customer_id: owner_id, id: incidentId }, situation.now_ms, 'paged', detail)
  }
}
