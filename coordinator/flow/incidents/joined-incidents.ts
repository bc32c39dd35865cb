/**
 * One outage of several monitors of a mail system makes one page (core/mail-system.ts):
 *
 *   another incident has paged, and nobody has acknowledged it ─► this one joins it, and pages nobody
 *   this monitor has passed a test since that outage began ─► it pages by itself
 *   that one ends ─► this one is tested at once ─► it pages by itself if it still fails after a minute
 */
import { jobStartMsMax } from '../../../common/limits.ts'
import { uuidv7 } from '../../../common/runtime.ts'
import { lastTaken } from '../../core/escalation.ts'
import { comebackMs, leadersFor } from '../../core/mail-system.ts'
import { maintenanceAt } from '../../core/maintenance.ts'
import { resolvedText } from '../../core/sms/text.ts'
import type { IncidentRow } from '../../store/incidents/incident-log.ts'
import type { JoinedIncident } from '../../store/incidents/joined-incidents.ts'
import { factsOf, logIncidentEvent } from '../alerts/write-pages.ts'
import type { Transaction } from '../context.ts'
import { readSystem } from './mail-system.ts'

/** Called before the first page of an incident. True: it has joined another one, and none is written. */
export async function joinsAnother(tx: Transaction, incident: IncidentRow, nowMs: number): Promise<boolean> {
  const { customer_id, id, kind, mail_system_id, joined_incident_id } = incident
  if (kind !== 'down' || (mail_system_id === null && joined_incident_id === null)) return false
  if (lastTaken(await tx.readPaged(customer_id, id)) !== null) return false
  const leader = await findLeader(tx, incident, nowMs)
  if (leader === null) {
    if (joined_incident_id !== null) await tx.partIncident(incident)
    return false
  }
  if (leader.incident_id !== joined_incident_id) await logIncidentEvent(tx, incident, nowMs, 'joined', leader)
  return true
}

async function findLeader(
  tx: Transaction,
  incident: IncidentRow,
  nowMs: number,
): Promise<{ incident_id: string; code: string } | null> {
  const { customer_id, monitor_id, mail_system_id } = incident
  if (mail_system_id === null) return null
  const members = await tx.lockMembers(customer_id, mail_system_id)
  for (const { monitor_id: other, incident_id, code } of leadersFor(monitor_id, members, nowMs)) {
    // In maintenance it pages nobody else.
    if (maintenanceAt(await tx.holdWindowsOfMonitor(customer_id, other), nowMs) !== null) continue
    if (await tx.joinIncident(incident, incident_id)) return { incident_id, code }
  }
  return null
}

/**
 * The incident pages nobody any more: what had joined it is due to page by itself at `dueMs`, unless somebody
 * looks after it.
 */
export async function partJoined(
  tx: Transaction,
  leader: IncidentRow,
  dueMs: number,
): Promise<JoinedIncident[]> {
  if (leader.mail_system_id === null) return []
  const joined = await tx.lockJoined(leader)
  for (const incident of joined.filter(({ acknowledged_at }) => acknowledged_at === null)) {
    await tx.partIncident(incident)
    await tx.setNextStep(incident.customer_id, incident.id, { step: 0, round: 0, due_ms: dueMs })
  }
  return joined
}

/**
 * Mail is back at the leading incident. What had joined it has probably come back as well, or does so within
 * moments: it is tested at once, and the all-clear waits for it. Returns when that is due.
 */
export async function awaitJoined(tx: Transaction, leader: IncidentRow, nowMs: number): Promise<number> {
  const joined = await partJoined(tx, leader, nowMs + comebackMs)
  for (const { customer_id, monitor_id } of joined) {
    for (const probe_id of await tx.assignedProbes(customer_id, monitor_id)) {
      const job = { id: uuidv7(tx.runtime), customer_id, monitor_id, probe_id }
      await tx.insertJob({ ...job, cause: 'open', expires_in_ms: jobStartMsMax })
      await tx.announce('probe', { probe_id })
    }
  }
  return joined.length === 0 ? nowMs : nowMs + comebackMs
}

/**
 * Mail is back at an incident that had joined others. If the all-clear of one of those still waits, it tells
 * of this too, and goes out once nothing is down any more. Returns the phones that need no other all-clear.
 */
export async function tellWithLeaders(
  tx: Transaction,
  incident: IncidentRow,
  nowMs: number,
): Promise<string[]> {
  const phones: string[] = []
  for (const id of incident.told_with) {
    const leader = await tx.readIncident(incident.customer_id, id)
    if (leader === null || leader.resolved_at === null || leader.closed) continue
    const system = await readSystem(tx, leader)
    const resolved_ms = leader.first_pass_at ?? leader.resolved_at
    const facts = { type: 'resolved', ...factsOf(leader, []), system, resolved_ms } as const
    const dueMs = system?.others.down.length === 0 ? nowMs : null
    phones.push(...(await tx.rewordAllClear(leader, { facts, text: resolvedText(facts) }, dueMs)))
  }
  return phones
}
