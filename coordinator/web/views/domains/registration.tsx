/** When the domain and those of its MX hosts expire, or the offer to find out. */
import { inUnicode } from '../../../core/text/international-domains.ts'
import type { DomainDetail } from '../../api/resources.ts'
import { Mark } from '../../parts/mark.tsx'
import { ActionError, Panel } from '../../parts/panel.tsx'
import { Age, Moment } from '../../parts/time.tsx'
import { useAction, useLoad } from '../../state/hooks.ts'
import { useSession } from '../../state/session.tsx'
import { checkMarks } from '../../text/domains.ts'

type Registration = DomainDetail['registrations'][number]

const problemMarks: Partial<Record<Registration['state'], typeof checkMarks.bad>> = {
  held: { ...checkMarks.bad, word: 'On hold' },
  expired: { ...checkMarks.bad, word: 'Expired' },
  expiring: { ...checkMarks.bad, word: 'Renewal due' },
}

export function RegistrationPanel({ domain, reload }: { domain: DomainDetail; reload: () => void }) {
  const { rdap_enabled, registrations } = domain
  return (
    <Panel title="Registration">
      {!rdap_enabled && <Offer onEnabled={reload} />}
      {rdap_enabled && registrations.length === 0 && (
        <p class="quiet" role="status">
          Waiting for the first look-up.
        </p>
      )}
      {registrations.length > 0 && (
        <ul class="check-rows">
          {registrations.map((one) => (
            <Row key={one.name} registration={one} />
          ))}
        </ul>
      )}
    </Panel>
  )
}

function Row({ registration }: { registration: Registration }) {
  const { name, is_own, status, state, detail, impact, fix, checked_at, next_check_at } = registration
  return (
    <li>
      <div>
        <h3>{inUnicode(name)}</h3>
        <Mark mark={(status === 'bad' && problemMarks[state]) || checkMarks[status]} />
      </div>
      <div>
        <p>{detail}</p>
        {impact !== null && <p>{impact}</p>}
        {fix !== null && <p class="strong">{fix}</p>}
        <p class="quiet small">
          {!is_own && 'A mail host’s domain, which warns only once it has expired or is on hold. '}
          {checked_at !== null && (
            <>
              Checked <Age time={checked_at} />. Next check <Moment time={next_check_at} />.
            </>
          )}
        </p>
      </div>
    </li>
  )
}

function Offer({ onEnabled }: { onEnabled: () => void }) {
  const { api, me } = useSession()
  const [loading] = useLoad(() => api.get('/settings'), me.scope === 'operator' ? '' : null)
  const [doing, enable] = useAction(async () => {
    await api.send('PATCH', '/settings', { rdap_enabled: true })
    onEnabled()
  })
  const isOff = 'Domain expiry and registry holds are not checked.'
  if (loading.state !== 'ready')
    return <p class="quiet">{isOff} Whoever runs this installation can switch that on.</p>
  const { locked, rdap_bootstrap_url } = loading.value
  if (locked.rdap_enabled)
    return (
      <p class="quiet">
        {isOff} <code>{locked.rdap_enabled}</code> switches that off in Mailscout’s environment.
      </p>
    )
  return (
    <div class="stack">
      <p>Get a warning before a domain expires, and when it is put on hold.</p>
      <p class="quiet">
        Mailscout then reads the list of registries from {new URL(rdap_bootstrap_url).host}, and asks the
        registries daily about all monitored domains and those of their MX hosts. Around a renewal it also
        asks the registrar. They see the domain’s name and this server’s address.
      </p>
      <div class="actions">
        <button type="button" class="button" aria-disabled={doing.state === 'busy'} onClick={enable}>
          Switch on for all domains
        </button>
        <ActionError of={[doing]} />
      </div>
    </div>
  )
}
