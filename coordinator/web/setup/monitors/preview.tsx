/** Previews the maximum time to alert for the form's settings, and the limits of the service level. */

import { settable } from '../../../contract/expectation.ts'
import { amount, several } from '../../../core/text/numbers.ts'
import type { MonitorPreview } from '../../api/resources.ts'
import { apiUrl } from '../../api/routes.ts'
import { useForm } from '../../forms/form.tsx'
import { choiceLabel, fieldErrorSentence } from '../../forms/labels.ts'
import { errorsOf, type FieldError } from '../../forms/values.ts'
import type { Params } from '../../links.ts'
import { Loaded } from '../../parts/panel.tsx'
import { SettingWarnings } from '../../parts/setting-warnings.tsx'
import { useDebounced, useLoad } from '../../state/hooks.ts'
import { useSession } from '../../state/session.tsx'
import { volumeText } from '../../text/configuration.ts'
import { seconds } from '../../text/time.ts'
import { targetQuery } from './target-query.ts'

type Props = { customerId: string; beforeS?: number; monitorId?: string }

export function Preview({ customerId, beforeS, monitorId }: Props) {
  const { api, hasOneCustomer } = useSession()
  const { forms, values, set } = useForm()
  const schema = forms.requests['GET /monitors/preview'] ?? {}
  const asked = settable(schema, {
    ...values,
    ...targetQuery(values.target),
    customer_id: customerId,
    monitor_id: monitorId,
  })
  const fieldErrors = errorsOf(schema, asked)
  const url = apiUrl('/monitors/preview', asked as Params)
  const path = useDebounced(fieldErrors.length > 0 ? '' : url, 200)
  const within = (boundS: number) => seconds(Math.ceil(boundS))
  const preview = useLoad(() => api.get(path || url), path || null)
  // Invalid settings are not sent, so there is no response to wait for.
  if (fieldErrors.length > 0 && preview[0].state !== 'ready')
    return (
      <div class="promise field-wide" role="status">
        <Errors of={fieldErrors} />
      </div>
    )
  return (
    <div class="promise field-wide" role="status">
      <Loaded of={preview} what="the maximum time to alert">
        {({
          detection_bound_s: boundS,
          errors = [],
          service_level,
          vantages_max,
          period_min_s,
          modes,
          ...more
        }) => (
          <>
            {boundS === null || fieldErrors.length > 0 ? (
              <Errors of={fieldErrors.length > 0 ? fieldErrors : errors} />
            ) : (
              <p>
                Maximum time to alert: {within(boundS)}
                {beforeS !== undefined && beforeS !== boundS && ` (currently ${within(beforeS)})`}.
              </p>
            )}
            <p class="fact-note">
              Measured from the start of an outage to the alert, with all locations healthy.
              {!hasOneCustomer &&
                ` Service level “${service_level}” allows ${several(vantages_max, 'location')}, ` +
                  `an interval of ${seconds(period_min_s)} or longer, and mode ` +
                  `${modes.map((mode) => `“${choiceLabel(mode)}”`).join(' or ')}.`}
            </p>
            {more.messages_per_day.received > 0 && (
              <p class="fact-note">Messages a day in the mailbox: {volumeText(more.messages_per_day)}.</p>
            )}
            {more.sending && <Sending {...more.sending} periodS={more.settings.period_s} />}
            <SettingWarnings warnings={more.warnings} onInterval={(periodS) => set('period_s', periodS)} />
          </>
        )}
      </Loaded>
    </div>
  )
}

function Sending({ periodS, ...sending }: NonNullable<MonitorPreview['sending']> & { periodS: number }) {
  const hasBudget = useForm().values.daily_budget !== undefined
  return (
    <>
      <p>
        Sends {several(sending.per_day, 'message')} a day, {amount(sending.per_month)} a month.
      </p>
      <p class="fact-note">
        Tests run every {seconds(periodS)} from {several(sending.vantages, 'location')}. With incidents:{' '}
        {hasBudget ? 'at most' : 'about'} {amount(sending.incident_per_day)} a day,{' '}
        {amount(sending.incident_per_month)} a month. {sending.quota}
      </p>
    </>
  )
}

function Errors({ of }: { of: readonly FieldError[] }) {
  return <p class="field-error">{of.map((error) => fieldErrorSentence(error)).join(' ')}</p>
}
