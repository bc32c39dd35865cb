/** The ways to a drill's preview. The rest of this folder is loaded when it is needed. */
import type { Monitor } from '../api/resources.ts'
import { type Drilled, newDrillHref } from '../links.ts'
import { Panel } from '../parts/panel.tsx'
import { useSession } from '../state/session.tsx'

export function RunDrill({ of, label = 'Run a drill' }: { of: Drilled; label?: string }) {
  if (!useSession().mayAct) return null
  return (
    <a class="button" href={newDrillHref(of)}>
      {label}
    </a>
  )
}

export function DrillPanel({ monitor: { id, escalation_policy_id, alerts_team } }: { monitor: Monitor }) {
  const { me, mayAct } = useSession()
  const hasPolicy = escalation_policy_id !== null || (alerts_team && me.customer_id === null)
  if (!mayAct || !hasPolicy) return null
  return (
    <Panel title="Drill" tools={<RunDrill of={{ monitor: id }} />}>
      <p>Try the escalation with test alerts. You see who will be alerted before anything is sent.</p>
    </Panel>
  )
}
