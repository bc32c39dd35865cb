/** Pages to the operator about monitors that cannot be judged: one page each, or one for many at once. */
import { isSpellOver, tellUnjudged } from '../../core/fleet/blind-spell.ts'
import type { IncidentRow } from '../../store/incidents/incident-log.ts'
import { factsOf, logIncidentEvent, pageOperator, pageWhoHeard } from '../alerts/write-pages.ts'
import type { Transaction } from '../context.ts'

/** For an unconfirmed incident whose page nothing holds. */
export async function pageUnjudged(tx: Transaction, incident: IncidentRow, nowMs: number): Promise<void> {
  const { spell, unjudged } = await tx.lockBlindSpell()
  const { spell: next, telling } = tellUnjudged(spell, unjudged, incident, nowMs)
  if (next !== null && next !== spell) await tx.saveBlindSpell(next)
  if (telling === 'alone' || next === null) {
    const alert = { type: 'unconfirmed', ...factsOf(incident, incident.vantages) } as const
    return await pageOperator(tx, incident, nowMs, { kind: 'unconfirmed', alert })
  }
  const { customer_id, incident_id, code, round } = next
  if (incident.id !== incident_id)
    await logIncidentEvent(tx, incident, nowMs, 'page_suppressed_by_blind_spell', { code, unjudged })
  if (telling === 'not') return
  tx.logger.error({ unjudged, code }, 'monitoring outage: many monitors have unknown status')
  const first = { customer_id, id: incident_id, code }
  await pageOperator(tx, first, nowMs, {
    kind: 'blind',
    alert: { type: 'blind', unjudged, code },
    round,
  })
}

/**
 * Called after an unconfirmed incident has ended or was confirmed. If that ends the blind spell, whoever
 * was told of it is told so.
 */
export async function endBlindSpell(tx: Transaction, nowMs: number): Promise<void> {
  const { spell, unjudged } = await tx.lockBlindSpell()
  if (spell === null || !isSpellOver(unjudged)) return
  await tx.saveBlindSpell(null)
  tx.logger.info({ unjudged, code: spell.code }, 'the monitoring outage is over')
  const { customer_id, incident_id: id } = spell
  await pageWhoHeard(tx, { customer_id, id }, 'blind', nowMs, {
    kind: 'blind_resolved',
    alert: { type: 'blind_over', code: spell.code, since_ms: spell.since_ms, over_ms: nowMs, unjudged },
  })
  await tx.announce('pages')
}
