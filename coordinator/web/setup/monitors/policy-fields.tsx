/** Who is alerted for a monitor: the choice of its policies, with the names that each stands for. */
import { teamId } from '../../../core/access/team.ts'
import type { EscalationPolicy } from '../../api/resources.ts'
import { Field } from '../../forms/fields.tsx'
import { useForm } from '../../forms/form.tsx'
import { Ask } from '../../forms/layout.tsx'
import { Loaded } from '../../parts/panel.tsx'
import { useAll } from '../../state/lists.ts'
import { useSession } from '../../state/session.tsx'
import { policyLine } from '../../text/policy.ts'

export function MonitorPolicyFields({ customerId, alertsTeam }: { customerId: string; alertsTeam: boolean }) {
  const { me } = useSession()
  return (
    <Ask title="Who is alerted?">
      <Loaded of={useAll('/escalation-policies', customerId)} what="the escalation policies">
        {(policies) => (
          <PolicyField
            name="escalation_policy_id"
            ownerId={customerId}
            policies={policies}
            none={alertsTeam ? 'None (only the on-call team)' : 'None (no alerts)'}
          />
        )}
      </Loaded>
      {me.customer_id === null && <TeamPolicyField none="That of the service level" />}
    </Ask>
  )
}

/** For operators only. Nothing is shown while the on-call team has no policy. */
export function TeamPolicyField({ none }: { none: string }) {
  const [loading] = useAll('/escalation-policies', teamId)
  if (loading.state !== 'ready' || loading.value.length === 0) return null
  return <PolicyField name="team_policy_id" ownerId={teamId} policies={loading.value} none={none} />
}

type Props = { name: string; ownerId: string; policies: EscalationPolicy[]; none: string }

function PolicyField({ name, ownerId, policies, none }: Props) {
  const { values } = useForm()
  const chosen = policies.find(({ id }) => id === values[name])
  const known = [useAll('/contacts', ownerId), useAll('/schedules', ownerId)].flatMap(([loading]) =>
    loading.state === 'ready' ? (loading.value as { id: string; name: string }[]) : [],
  )
  return (
    <Field
      name={name}
      options={policies}
      none={none}
      hint={chosen && known.length > 0 ? `Alerts ${policyLine(chosen, known)}` : ''}
    />
  )
}
