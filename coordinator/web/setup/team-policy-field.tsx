import { teamId } from '../../core/access/team.ts'
import { Field } from '../forms/fields.tsx'
import { useAll } from '../state/lists.ts'

/** For operators only. Nothing is shown while the team has no policy. */
export function TeamPolicyField({ none, hint }: { none: string; hint: string }) {
  const [loading] = useAll('/escalation-policies', teamId)
  if (loading.state !== 'ready' || loading.value.length === 0) return null
  return <Field name="team_policy_id" options={loading.value} none={none} hint={hint} />
}
