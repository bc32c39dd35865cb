/** Turns the presets of an onboarding request into settings. */

import type { MonitorSettings } from '../../../../contract/monitors/monitor-settings.ts'
import { levelOf } from '../../../../manage/access/known-customer.ts'
import type { Tx } from '../../../../manage/actor.ts'
import { presetSettings } from '../../../../manage/monitors/presets.ts'
import type { Onboarding } from '../../contract/onboarding.ts'
import type { Stored } from '../../core/entries.ts'
import type { PlanStep } from '../plan.ts'

type Monitors = NonNullable<Onboarding['monitors']>
type Saved = { id: string; stored: readonly Stored[]; steps: readonly PlanStep[] }

/**
 * The request's monitors with their presets filled in, or null if there is nothing to fill in. They must have
 * been saved, because sending limits depend on the customer. A monitor that has its preset already is left
 * alone: Quick's interval depends on other monitors, and a repeated request must change nothing.
 */
export async function fillPresets(tx: Tx, monitors: Monitors, saved: Saved): Promise<Monitors | null> {
  const due = monitors.flatMap(({ external_id, preset, follow_up }) => {
    const isIt = ({ list, fields }: Stored | PlanStep) =>
      list === 'monitors' && fields.external_id === external_id
    const stored = preset && saved.stored.find(isIt)
    if (!stored) return []
    const step = saved.steps.find(isIt)
    const hadFollowUp = step?.action === 'create' ? false : (step?.before ?? stored.fields).follow_up
    if (hadFollowUp === (follow_up ?? preset === 'quick')) return []
    return { external_id, preset, id: stored.id, settings: stored.fields as MonitorSettings }
  })
  if (due.length === 0) return null
  const level = await levelOf(tx.sql, saved.id)
  const filled = new Map<string, object | undefined>()
  for (const [preset, some] of Map.groupBy(due, (one) => one.preset)) {
    const drafts = some.map(({ id, settings }) => ({ id, customer_id: saved.id, level, settings }))
    const settings = await presetSettings(tx, preset, drafts)
    for (const [index, { external_id }] of some.entries()) filled.set(external_id, settings[index])
  }
  return monitors.map(({ target: _, ...given }) => ({ ...filled.get(given.external_id), ...given }))
}
