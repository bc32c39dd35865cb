/** How a probe sends test messages and gets the replies: what is in effect, and the way to change it. */
import { useEffect, useState } from 'preact/hooks'
import { inUnicode } from '../../../core/text/international-domains.ts'
import type { Probe, ProbeMail, ProbeMailTest } from '../../api/resources.ts'
import { apiUrl } from '../../api/routes.ts'
import { ActionError, Loaded, Panel } from '../../parts/panel.tsx'
import { useAction, useLoad, useRound } from '../../state/hooks.ts'
import { useSession } from '../../state/session.tsx'
import { Steps } from '../settings/mail-account-form.tsx'
import { DnsRecords } from './dns-records.tsx'
import { methodNames, type Way } from './mail-fields.tsx'
import { MailForm } from './mail-form.tsx'

type Props = {
  probe: Probe
  recommended?: Way | undefined
  suggestedDomain?: string | undefined
}

/** Not every change in a health report is an event. */
const reloadMs = { pending: 1000, usual: 10_000 }

export function MailPanel({ probe, recommended, suggestedDomain }: Props) {
  const { api, mayAct } = useSession()
  const [isPending, setPending] = useState(true)
  const [isChanging, setChanging] = useState(false)
  const [saved, setSaved] = useState<ProbeMailTest | null>(null)
  const [typedDomain, setTypedDomain] = useState<string>()
  const path = apiUrl('/probes/:id/mail', { id: probe.id })
  const round = useRound(isPending && probe.state === 'connected' ? reloadMs.pending : reloadMs.usual)
  const loading = useLoad(() => api.get(path), path, round)
  const mail = loading[0].state === 'ready' ? loading[0].value : undefined
  useEffect(() => setPending(mail === undefined || mail.is_pending || mail.source === 'unknown'), [mail])
  const isEditable = mayAct && (mail?.source === 'central' || mail?.source === 'built_in')
  const showsForm = isEditable && (isChanging || (mail.setting.method === 'none' && saved === null))
  const domain = (showsForm ? typedDomain : undefined) ?? (mail && ownDomainOf(mail))
  const isOwnInbox = domain === typedDomain || mail?.in_effect.method === 'inbox'
  const onSaved = (test: ProbeMailTest) => {
    setSaved(test)
    setChanging(false)
    loading[1]()
  }
  const tools = isEditable && !showsForm && (
    <button type="button" class="button" onClick={() => setChanging(true)}>
      Change
    </button>
  )
  return (
    <>
      <Panel title="Test messages" tools={tools}>
        <Loaded of={loading} what="the mail settings">
          {(shown) => (
            <div class="stack">
              {shown.source !== 'unknown' && <InEffect mail={shown} />}
              {shown.address_to_accept && <Accept id={probe.id} address={shown.address_to_accept} />}
              <Source source={shown.source} />
              {showsForm && (
                <MailForm
                  probeId={probe.id}
                  mail={shown}
                  recommended={recommended}
                  suggestedDomain={suggestedDomain}
                  onDomain={setTypedDomain}
                  onSaved={onSaved}
                  onCancel={isChanging ? () => setChanging(false) : undefined}
                />
              )}
              <div role="status" class={saved && !showsForm ? 'stack' : 'hidden'}>
                {saved && !showsForm && <Steps test={saved} passed="The settings are saved." />}
              </div>
            </div>
          )}
        </Loaded>
      </Panel>
      {domain && <DnsRecords probeId={probe.id} domain={domain} isOwnInbox={isOwnInbox} />}
    </>
  )
}

/** A probe that sends directly needs records too. */
const ownDomainOf = ({ in_effect: { method, address, relay }, address_to_accept }: ProbeMail) =>
  method === 'inbox' || relay === null ? (address_to_accept ?? address)?.split('@')[1] : undefined

function InEffect({ mail: { in_effect, is_pending, problem } }: { mail: ProbeMail }) {
  const { method, address, relay } = in_effect
  const facts = {
    'In use': methodNames[method],
    ...(address !== null && {
      'Replies go to': inUnicode(address),
      Sent: relay === null ? 'directly' : `through ${inUnicode(relay)}`,
    }),
  }
  return (
    <>
      <dl class="facts">
        {Object.entries(facts).map(([name, value]) => (
          <div key={name}>
            <dt>{name}</dt>
            <dd>{value}</dd>
          </div>
        ))}
      </dl>
      {is_pending && <p class="waiting">Waiting for the probe to switch to its new settings…</p>}
      {problem && <p class="tone-bad strong">{problem}</p>}
    </>
  )
}

function Accept({ id, address }: { id: string; address: string }) {
  const { api, mayAct } = useSession()
  const [accepting, accept] = useAction(() =>
    api.post(apiUrl('/probes/:id/mail/accept', { id }), { address }),
  )
  return (
    <>
      <p class="tone-warn strong">
        Its host now sets the return address {address}. Its mail tests do not count until you accept that.
      </p>
      {mayAct && (
        <p>
          <button type="button" class="button button-primary" onClick={accept}>
            Accept the address
          </button>
        </p>
      )}
      <ActionError of={[accepting]} />
    </>
  )
}

function Source({ source }: Pick<ProbeMail, 'source'>) {
  if (source === 'unknown') return <p class="quiet">You can set this once the probe has connected.</p>
  if (source !== 'host') return null
  return (
    <p class="small quiet">
      <strong>Fixed on the host.</strong> To set it here, remove <code>MAILSCOUT_RETURN_ADDRESS</code>,{' '}
      <code>MAILSCOUT_INBOX</code> and <code>MAILSCOUT_RELAY</code> there, and restart the probe.
    </p>
  )
}
