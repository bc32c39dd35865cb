/** The alert about an open incident: DOWN, or MAYBE DOWN if nobody can confirm it. */

import type { IncidentAlert } from '../../core/alerts/alert.ts'
import { withoutDoubt } from '../../core/alerts/cause.ts'
import { earliestAllClearMs } from '../../core/judgement/flapping.ts'
import { sawFailure } from '../../core/judgement/votes.ts'
import type { IncidentRow } from '../../store/incidents/incident-log.ts'
import type { Transaction } from '../context.ts'
import { readSystem } from '../incidents/mail-system.ts'
import { factsOf } from './write-pages.ts'

export async function troubleAlert(
  tx: Transaction,
  incident: IncidentRow,
  nowMs: number,
): Promise<IncidentAlert> {
  const facts = factsOf(incident, incident.vantages)
  if (incident.kind === 'unconfirmed') {
    const sawIt = incident.vantages.filter(sawFailure).map(({ region }) => region)
    const seen = { cause: withoutDoubt(facts.cause), failing_regions: [...new Set(sawIt)] }
    return { type: 'maybe_down', ...facts, ...seen }
  }
  const system = await readSystem(tx, incident)
  if (!incident.flapping) return { type: 'down', ...facts, system }
  const downMs = incident.down_at ?? incident.opened_at
  const earlierMs = (await tx.listNotices(incident)).filter((atMs) => atMs < downMs)
  const up_from_ms = earliestAllClearMs(incident, earlierMs, nowMs)
  return { type: 'down', ...facts, system, up_from_ms }
}
