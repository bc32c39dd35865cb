/** How often a monitor sends: by a preset or, for outgoing mail, by a daily budget. */
import { useEffect, useRef } from 'preact/hooks'
import { isService, type Kind } from '../../../../common/monitor-types/kinds.ts'
import { takesBudget } from '../../../core/quotas/budget.ts'
import { proposedBudget } from '../../../core/quotas/sending-quota.ts'
import { apiUrl } from '../../api/routes.ts'
import { Field } from '../../forms/fields.tsx'
import { useForm } from '../../forms/form.tsx'
import { useDebounced, useLoad } from '../../state/hooks.ts'
import { hasOneHost } from '../../state/select.ts'
import { useSession } from '../../state/session.tsx'
import { PresetField } from './preset-field.tsx'
import { targetQuery } from './target-query.ts'

type Props = { kind: Kind; customerId: string; monitorId?: string }

export function PaceFields({ kind, ...whose }: Props) {
  const { values } = useForm()
  if (isService(kind)) return null
  return (
    <>
      {takesBudget(kind) &&
        (whose.monitorId === undefined ? <ProposedBudget kind={kind} {...whose} /> : <BudgetField />)}
      {values.daily_budget === undefined && <PresetField {...whose} />}
    </>
  )
}

/** The schema's example is null, which would show as a placeholder. */
function BudgetField() {
  return (
    <Field
      name="daily_budget"
      node={{ type: 'integer' }}
      hint="The most messages a day, also during incidents. Empty for no limit"
    />
  )
}

/** The proposal follows the host until the user changes it. */
function ProposedBudget({ kind, customerId }: Props) {
  const { api, state } = useSession()
  const { values, set } = useForm()
  const { host } = targetQuery(values.target)
  const path = apiUrl('/monitors/preview', { kind, host, customer_id: customerId })
  const settled = useDebounced(path, 200)
  const [loading] = useLoad(async () => ({ path: settled, preview: await api.get(settled) }), settled)
  // Only the coordinator knows the other monitors, but the form may be sent before it has answered.
  const answer = loading.state === 'ready' && loading.value.path === path ? loading.value.preview : undefined
  const proposed = answer?.sending?.proposed_budget ?? proposedBudget(host, [])
  const filledIn = useRef<number | undefined>(undefined)
  useEffect(() => {
    if (values.daily_budget !== filledIn.current) return
    filledIn.current = proposed
    set('daily_budget', proposed)
  }, [proposed])
  return (
    <>
      <BudgetField />
      {!hasOneHost(state) && (
        <Field name="vantages" label="Locations (optional)" hint="On the same budget, fewer alert sooner" />
      )}
    </>
  )
}
