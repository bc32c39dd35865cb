import { settable } from '../../../contract/expectation.ts'
import { useForm } from '../../forms/form.tsx'
import { errorsOf } from '../../forms/values.ts'
import type { Params } from '../../links.ts'
import { PresetChoice, usePresetPreviews } from './preset-choice.tsx'
import { targetQuery } from './target-query.ts'

/** For a new monitor the preset is sent. For an existing one it fills in the other fields of the form. */
export function PresetField({ customerId, monitorId }: { customerId: string; monitorId?: string }) {
  const { forms, values, set } = useForm()
  const schema = forms.requests['GET /monitors/preview'] ?? {}
  const { kind, vantages, quorum, mode, hard_confirm_s, retest_wait_s, escalation_policy_id, target } = values
  const kept = { kind, vantages, quorum, mode, hard_confirm_s, retest_wait_s, escalation_policy_id }
  const query = settable(schema, {
    ...kept,
    ...targetQuery(target),
    customer_id: customerId,
    monitor_id: monitorId,
  })
  const previews = usePresetPreviews(errorsOf(schema, query).length > 0 ? [] : [query as Params])
  const isQuick = monitorId === undefined ? values.preset === 'quick' : values.follow_up === true
  return (
    <PresetChoice
      value={isQuick ? 'quick' : 'classic'}
      figures={previews?.figures}
      onChange={(preset) => {
        if (monitorId === undefined) return set('preset', preset)
        const settings = previews?.[preset][0]?.settings ?? { follow_up: preset === 'quick' }
        for (const [name, value] of Object.entries(settings)) set(name, value)
      }}
    />
  )
}
