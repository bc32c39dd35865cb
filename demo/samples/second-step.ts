import type { PolicyStep } from '../../coordinator/core/alerting/escalation.ts'
import type { Api } from '../api.ts'
import { findOrCreate, type Monitor } from '../setup.ts'

/** Long enough to open the incident and acknowledge it, and short enough to wait for. */
const secondStepS = 45

/** Gives the policy of the demo's monitors a second person, unless it has a second step. */
export async function addSecondStep(api: Api, { customer_id, escalation_policy_id }: Monitor): Promise<void> {
  if (escalation_policy_id === null) return
  const path = `/v1/escalation-policies/${escalation_policy_id}`
  const { steps } = await api.get<{ steps: PolicyStep[] }>(path)
  if (steps.length > 1) return
  const contact = { customer_id, methods: [{ kind: 'sms', address: '+61400000002' }] }
  const { id } = await findOrCreate(api, '/v1/contacts', 'Team lead', contact, `&customer_id=${customer_id}`)
  await api.patch(path, { steps: [...steps, { after_s: secondStepS, contact_ids: [id] }] })
}
