/** The preview of a monitor's form: its request, and what it says besides the time to alert. */

import { settable } from '../../../contract/expectation.ts'
import { amount, several } from '../../../core/text/numbers.ts'
import type { MonitorPreview } from '../../api/resources.ts'
import { apiUrl } from '../../api/routes.ts'
import { useForm } from '../../forms/form.tsx'
import { choiceLabel, fieldErrorSentence } from '../../forms/labels.ts'
import { errorsOf, type Values } from '../../forms/values.ts'
import type { Params } from '../../links.ts'
import { Failure } from '../../parts/panel.tsx'
import { SettingWarnings } from '../../parts/setting-warnings.tsx'
import { useDebounced, useLoad } from '../../state/hooks.ts'
import { useSession } from '../../state/session.tsx'
import { seconds } from '../../text/time.ts'

/** `query` is null if nothing is to be previewed. An answer stays until the next one is in. */
export function usePreview(query: Values | null) {
  const { api } = useSession()
  const schema = useForm().forms.requests['GET /monitors/preview'] ?? {}
  const asked = settable(schema, query ?? {})
  const errors = query === null ? [] : errorsOf(schema, asked)
  const url = apiUrl('/monitors/preview', asked as Params)
  const path = useDebounced(query === null || errors.length > 0 ? '' : url, 200)
  const [loading, reload] = useLoad(async () => ({ path, answer: await api.get(path || url) }), path || null)
  const loaded = loading.state === 'ready' && query !== null ? loading.value : undefined
  return {
    answer: loaded?.answer,
    isCurrent: loaded?.path === url,
    isAwaited: query !== null && errors.length === 0 && loading.state !== 'failed' && loaded?.path !== url,
    errors: errors.length > 0 ? errors : (loaded?.answer.errors ?? []),
    failure: loading.state === 'failed' ? loading.sentence : null,
    reload,
  }
}
export type Preview = ReturnType<typeof usePreview>

type Props = { preview: Preview; showsLimits: boolean; onInterval: (periodS: number) => void }

export function PreviewNotes({
  preview: { answer, errors: found, failure, reload },
  showsLimits,
  onInterval,
}: Props) {
  const { hasOneCustomer } = useSession()
  const atFields = useForm().errors
  const errors = found.filter(({ field }) => !atFields.some((one) => one.field === field))
  return (
    <div class="preview-notes field-wide" role="status">
      {failure !== null && <Failure sentence={failure} onRetry={reload} />}
      {errors.length > 0 && (
        <p class="field-error">{errors.map((error) => fieldErrorSentence(error)).join(' ')}</p>
      )}
      {answer && showsLimits && !hasOneCustomer && <p class="field-hint">{limitsText(answer)}</p>}
      {answer?.sending && <Sending {...answer.sending} periodS={answer.settings.period_s} />}
      {answer && <SettingWarnings warnings={answer.warnings} onInterval={onInterval} />}
    </div>
  )
}

const limitsText = ({ service_level, vantages_max, period_min_s, modes }: MonitorPreview): string =>
  `Service level “${service_level}” allows ${several(vantages_max, 'location')}, an interval of ` +
  `${seconds(period_min_s)} or longer, and ${modes.map((mode) => `“${choiceLabel(mode)}”`).join(' or ')}.`

function Sending({ periodS, ...sending }: NonNullable<MonitorPreview['sending']> & { periodS: number }) {
  const hasBudget = useForm().values.daily_budget !== undefined
  return (
    <div>
      <p>
        Sends {several(sending.per_day, 'message')} a day, {amount(sending.per_month)} a month.
      </p>
      <p class="fact-note">
        Tests run every {seconds(periodS)} from {several(sending.vantages, 'location')}. With incidents:{' '}
        {hasBudget ? 'at most' : 'about'} {amount(sending.incident_per_day)} a day,{' '}
        {amount(sending.incident_per_month)} a month. {sending.quota}
      </p>
    </div>
  )
}
