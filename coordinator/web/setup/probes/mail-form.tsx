/** Changes a probe's mail settings: shows what that affects, tests them on the probe, and saves them. */

import { useState } from 'preact/hooks'
import { isVerified } from '../../../../common/dialogue/tls-policy.ts'
import type { ProbeMail, ProbeMailPreview, ProbeMailTest } from '../../api/resources.ts'
import { apiUrl } from '../../api/routes.ts'
import { Form } from '../../forms/form.tsx'
import { type Values, valueAt } from '../../forms/values.ts'
import { optionsFrom, Select } from '../../parts/select.tsx'
import { useSession } from '../../state/session.tsx'
import { needsCa, Steps } from '../settings/mail-account-form.tsx'
import { hasEffect, MailEffect, type MailValues, previewPath, subjectOf } from './mail-effect.tsx'
import { MailFields, type Method, methodHints, methodNames, type Way } from './mail-fields.tsx'

type Props = {
  probeId: string
  mail: ProbeMail
  recommended: Way | undefined
  suggestedDomain: string | undefined
  onDomain: (domain: string | undefined) => void
  onSaved: (test: ProbeMailTest) => void
  onCancel: (() => void) | undefined
}

const sendingNames = { direct: 'Directly, on port 25', relay: 'Through an SMTP server' }

export function MailForm(props: Props) {
  const { mail, recommended, suggestedDomain } = props
  const { setting } = mail
  const isBuiltIn = mail.source === 'built_in'
  const wayOf = (method: Method): Way => ({
    method,
    hasRelay: method === setting.method ? setting.smtp !== undefined : method === 'account',
  })
  const first =
    setting.method !== 'none' ? wayOf(setting.method) : (!isBuiltIn && recommended) || wayOf('account')
  // Advice that arrives late must not replace what is being typed.
  const [touched, setTouched] = useState<{ way: Way; domain: string | undefined }>()
  const { way, domain } = touched ?? { way: first, domain: suggestedDomain }
  const choose = (chosen: Way) => setTouched({ way: chosen, domain: suggestedDomain })
  const methods = optionsFrom(methodNames).filter(({ id }) => !isBuiltIn || id !== 'inbox')
  return (
    <>
      <div class="fields">
        <Select
          label="Receiving"
          options={methods}
          value={way.method}
          onChange={(id) => choose(wayOf(id as Method))}
        />
        {way.method !== 'none' && !isBuiltIn && (
          <Select
            label="Sending"
            options={optionsFrom(sendingNames)}
            value={way.hasRelay ? 'relay' : 'direct'}
            onChange={(id) => choose({ ...way, hasRelay: id === 'relay' })}
          />
        )}
        <p class="quiet field-wide">{methodHints[way.method]}</p>
      </div>
      <div class="stack" onFocusIn={() => setTouched({ way, domain })}>
        <FormOfWay key={JSON.stringify([way, domain])} {...props} way={way} suggestedDomain={domain} />
      </div>
    </>
  )
}

/** Only what this way has fields for, because the API refuses the rest. */
function initialOf(
  { method, hasRelay, port }: Way,
  { setting }: ProbeMail,
  domain: string | undefined,
): object {
  if (method !== setting.method)
    return {
      method,
      address: method === 'inbox' && domain ? `rt@${domain}` : null,
      ...(hasRelay && port && { smtp: { port } }),
    }
  if (method !== 'account' && !hasRelay) return { method, address: setting.address }
  // Leave the user name empty if it equals the address, so that it changes with the address.
  const user = setting.user === setting.address ? null : setting.user
  const servers = {
    smtp: withoutDefaults(setting.smtp, 587, 465),
    imap: withoutDefaults(setting.imap, 993, 143),
  }
  return { ...setting, user, ...servers, ...(!hasRelay && { smtp: null, per_hour: null }) }
}

/** These ports imply the encryption, so that moving to the other one takes a single edit. */
function withoutDefaults(server: ProbeMail['setting']['smtp'], usualPort: number, otherPort: number) {
  if (server === undefined || !isVerified(server)) return server
  if (server.port === usualPort) return { host: server.host }
  return server.port === otherPort ? { host: server.host, port: otherPort } : server
}

function missingFields({ method, hasRelay }: Way, values: Values) {
  const isNeeded = { address: method !== 'none', 'smtp.host': hasRelay, 'imap.host': method === 'account' }
  return Object.entries(isNeeded)
    .filter(([name, needed]) => needed && valueAt(values, name) === undefined)
    .map(([field]) => ({ field, message: 'is required' }))
}

function FormOfWay({
  probeId,
  mail,
  way,
  suggestedDomain,
  onDomain,
  onSaved,
  onCancel,
}: Props & { way: Way }) {
  const { api } = useSession()
  const path = apiUrl('/probes/:id/mail', { id: probeId })
  const [outcome, setOutcome] = useState<ProbeMailTest | 'testing' | null>(null)
  const [asksForCa, setAsksForCa] = useState(mail.setting.ca !== undefined)
  const [shown, setShown] = useState<{ values: MailValues; preview: ProbeMailPreview } | null>(null)
  /** Null if the effect has to be read first. */
  const testAndSave = async (values: MailValues): Promise<ProbeMailTest | null> => {
    setOutcome(null)
    if (shown === null || subjectOf(shown.values) !== subjectOf(values)) {
      const preview = await api.sendSlow('POST', previewPath(probeId), values)
      setShown(hasEffect(preview) ? { values, preview } : null)
      if (hasEffect(preview)) return null
    }
    setOutcome('testing')
    try {
      const test = await api.sendSlow('POST', apiUrl('/probes/:id/mail/test', { id: probeId }), values)
      return test.ok ? await api.sendSlow('PUT', path, values) : test
    } finally {
      setOutcome(null)
    }
  }
  const onDone = (test: ProbeMailTest | null) => {
    if (test?.ok) return onSaved(test)
    setOutcome(test)
    if (test !== null && needsCa(test)) setAsksForCa(true)
  }
  const cancel = onCancel && (
    <button type="button" class="button" onClick={onCancel}>
      Cancel
    </button>
  )
  return (
    <>
      <Form
        request="PUT /probes/:id/mail"
        initial={initialOf(way, mail, suggestedDomain)}
        check={(values) => missingFields(way, values)}
        send={testAndSave}
        submit={`${way.method === 'none' ? 'Use no mail' : 'Test and save'}${shown ? ' anyway' : ''}`}
        onDone={onDone}
        beside={cancel}
      >
        <MailFields way={way} mail={mail} asksForCa={asksForCa} onDomain={onDomain} />
        {mail.source === 'built_in' && way.method === 'none' && (
          <p class="field-wide">If alert e-mails use this account too, they will stop.</p>
        )}
        {shown && <MailEffect key={subjectOf(shown.values)} probeId={probeId} {...shown} />}
      </Form>
      <div role="status" class={outcome ? 'stack' : 'hidden'}>
        {outcome === 'testing' ? (
          <p class="waiting">The probe is trying these settings. This can take 40 seconds…</p>
        ) : (
          outcome && <Steps test={outcome} />
        )}
      </div>
    </>
  )
}
