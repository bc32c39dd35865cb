/** What a change of saved monitors would do to their alerts. Nothing is written. */

import type { Static } from 'typebox'
import type { ChangePreview, ChangeToPreview } from '../../contract/monitors/previews.ts'
import { mailboxUseOf } from '../../core/monitors/quotas/monitor-quota.ts'
import { volumeOf } from '../../core/monitors/quotas/volume.ts'
import { withoutWish } from '../../core/monitors/settings/wish.ts'
import { type Installation, reachesAnybody } from '../../core/monitors/time-to-alert/time-to-alert.ts'
import { expectedTimesToAlert } from '../../flow/monitors/expected-time-to-alert.ts'
import type { ServiceLevelRow } from '../../store/access/service-levels.ts'
import type { Sql } from '../../store/db/connection.ts'
import { routesOfMonitors } from '../../store/monitors/mail-routes.ts'
import { type BareMonitor, findBareMonitors } from '../../store/monitors/monitor-rows.ts'
import { stepsOfTeam } from '../../store/monitors/time-to-alert.ts'
import { levelOf } from '../access/known-customer.ts'
import type { Actor, Tx } from '../actor.ts'
import { found } from '../errors.ts'
import { beyondLevel, timingErrors } from './monitor-rules.ts'
import { settle, wishAfter, wishWithPreset } from './wishes.ts'

export async function previewChange(
  tx: Tx,
  actor: Actor,
  { monitor_ids, reset_timings, team_policy_id, ...asked }: Static<typeof ChangeToPreview>,
  installation: Installation,
): Promise<Static<typeof ChangePreview>> {
  const { sql } = tx
  const ids = [...new Set(monitor_ids)]
  const stored = await findBareMonitors(sql, actor.customer_id, ids)
  if (stored.length < ids.length) found(undefined, 'monitor')
  const levels = new Map<string, ServiceLevelRow>()
  const keepsTeam = team_policy_id === undefined || actor.customer_id !== null
  const wanted = []
  for (const before of stored) {
    const level = levels.get(before.customer_id) ?? (await levelOf(sql, before.customer_id))
    levels.set(before.customer_id, level)
    const effective_team_policy_id = keepsTeam
      ? before.effective_team_policy_id
      : (team_policy_id ?? level.team_policy_id)
    const reset = asked.preset && reset_timings ? wishWithPreset(before, asked.preset, true) : before.wish
    const wish = wishAfter({ ...before, wish: reset }, level, asked)
    wanted.push({
      before,
      level,
      monitor: { ...before, ...withoutWish(asked), wish, effective_team_policy_id },
    })
  }
  const settled = await settle(tx, wanted)
  const edits = wanted.map(({ before, level, monitor }, index) => ({
    after: found(settled[index], 'monitor').monitor,
    isValid:
      [...timingErrors(monitor, level, before.wish), ...beyondLevel(monitor.wish, level, before.wish)]
        .length === 0,
  }))
  const present = await figuresOf(sql, stored, installation)
  const changed = await figuresOf(
    sql,
    edits.map(({ after }) => after),
    installation,
  )
  return {
    data: stored.map(({ id, name }, index) => {
      const before = found(present[index], 'monitor')
      const after = found(changed[index], 'monitor')
      return {
        id,
        name,
        before,
        after: edits[index]?.isValid ? after : { ...after, detection_bound_s: null },
      }
    }),
  }
}

async function figuresOf(sql: Sql, monitors: readonly BareMonitor[], installation: Installation) {
  const times = await expectedTimesToAlert(sql, monitors)
  const routesOf = await routesOfMonitors(sql, monitors)
  // The team is alerted beside the customer's policy, also if that reaches nobody.
  const teamSteps = await stepsOfTeam(
    sql,
    monitors.map((one) => ({ ...one, escalation_policy_id: null })),
  )
  return monitors.map((monitor, index) => {
    const { detection_bound_s = null, steps = null } = times[index] ?? {}
    const routes = routesOf.get(monitor.id) ?? []
    const policies = [steps, teamSteps.get(monitor.effective_team_policy_id ?? '') ?? null]
    return {
      detection_bound_s,
      alerts_anybody: policies.some((policy) => reachesAnybody(policy, installation)),
      messages_per_day: volumeOf(
        mailboxUseOf(monitor, { mx: routes.map(({ mx }) => mx), routes: routes.length }),
      ),
    }
  })
}
