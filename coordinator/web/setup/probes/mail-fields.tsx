/** The fields for each way in which a probe can send and receive. */
import { useEffect } from 'preact/hooks'
import { relayPerHourDefault } from '../../../../common/wire/relay-cap.ts'
import type { ProbeChecks } from '../../../contract/fleet/probe-checks.ts'
import type { ProbeMail } from '../../api/resources.ts'
import { Field } from '../../forms/fields.tsx'
import { useForm } from '../../forms/form.tsx'
import { AccountFields, CaField } from '../settings/mail-account-form.tsx'

export type Method = ProbeMail['setting']['method']
/** `port`: of the SMTP server, where the usual ones are blocked. */
export type Way = { method: Method; hasRelay: boolean; port?: number }

export function recommendedWay({ recommended_mail, submission_blocked }: ProbeChecks): Way | undefined {
  if (submission_blocked) return { method: 'inbox', hasRelay: true, port: 2525 }
  if (recommended_mail === 'relay') return { method: 'account', hasRelay: true }
  return recommended_mail === null ? undefined : { method: 'inbox', hasRelay: false }
}

export const methodNames: Record<Method, string> = {
  inbox: 'Own inbox',
  account: 'Mail account',
  none: 'Service checks only',
}

export const methodHints: Record<Method, string> = {
  inbox:
    'The probe receives the replies itself. It needs incoming port 25, and a domain whose MX is this host.',
  account:
    'The probe uses a mailbox at an outside provider. Probes with the same SMTP server or mail domain ' +
    'count as one location, so use another provider for each.',
  none: 'The probe checks SMTP, IMAP and POP3 servers, but sends no test messages.',
}

type Props = {
  way: Way
  mail: ProbeMail
  asksForCa: boolean
  onDomain: (domain: string | undefined) => void
}

export function MailFields({ way: { method, hasRelay }, mail, asksForCa, onDomain }: Props) {
  const { values } = useForm()
  const domain = method === 'inbox' ? domainIn(String(values.address ?? '')) : undefined
  useEffect(() => onDomain(domain), [domain])
  if (method === 'none') return null
  if (method === 'inbox' && !hasRelay)
    return <Field name="address" label="Return address" hint="Any name at the probe’s own domain" />
  return (
    <>
      <AccountFields
        isNew={mail.setting.user === undefined}
        hasSmtp={hasRelay}
        hasImap={method === 'account'}
      />
      {hasRelay && mail.source === 'central' && <Cap ofHost={mail.host_per_hour} />}
      {asksForCa && <CaField />}
    </>
  )
}

/** Undefined until it is complete enough to be looked up. */
function domainIn(address: string): string | undefined {
  const name = URL.parse(`http://${address.trim().split('@')[1] ?? ''}`)?.hostname ?? ''
  return /^([a-z\d]([a-z\d-]*[a-z\d])?\.)+[a-z][a-z\d-]*[a-z\d]$/.test(name) ? name : undefined
}

const Cap = ({ ofHost }: { ofHost: number | null }) =>
  ofHost === null ? (
    <Field
      name="per_hour"
      label="Messages an hour (optional)"
      hint={`For each customer. Default: ${relayPerHourDefault}`}
    />
  ) : (
    <p class="small quiet field-wide">
      The cap of {ofHost} messages an hour is fixed on the host, by <code>MAILSCOUT_RELAY_PER_HOUR</code>.
    </p>
  )
