/** The DNS records that a probe with its own inbox needs, each checked against live DNS. */
import { useState } from 'preact/hooks'
import type { ProbeRecords } from '../../api/resources.ts'
import { apiUrl } from '../../api/routes.ts'
import { CopyBlock } from '../../parts/copy.tsx'
import { Mark } from '../../parts/mark.tsx'
import { Loaded, Panel } from '../../parts/panel.tsx'
import { TextInput } from '../../parts/text-input.tsx'
import { useDebounced, useLoad, useRound } from '../../state/hooks.ts'
import { useSession } from '../../state/session.tsx'
import type { Mark as MarkText } from '../../text/verdicts.ts'
import { ParentOffer } from './parent-offer.tsx'

export const recordMarks: Record<ProbeRecords['records'][number]['status'], MarkText> = {
  ok: { word: 'OK', tone: 'good', shape: 'check', meaning: '' },
  missing: { word: 'Missing', tone: 'warn', shape: 'alert', meaning: '' },
  wrong: { word: 'Wrong', tone: 'bad', shape: 'cross', meaning: '' },
  unknown: { word: 'Not checked', tone: 'idle', shape: 'question', meaning: '' },
}

const signingMark: MarkText = { word: 'Signing', tone: 'good', shape: 'check', meaning: '' }
const optionalMark: MarkText = { word: 'Optional', tone: 'idle', shape: 'dash', meaning: '' }

/** The operator may be publishing the records in another tab. */
const reloadMs = 15_000

const isAddress = (text: string): boolean =>
  /^((25[0-5]|2[0-4]\d|1\d\d|[1-9]?\d)(\.(?!$)|$)){4}$/.test(text) ||
  (/^[\da-f.:]+$/i.test(text) && URL.canParse(`http://[${text}]`))

/** Without an own inbox, the domain may be a mail provider's. */
type Props = { probeId: string; domain: string; isOwnInbox: boolean }

export function DnsRecords({ probeId, domain, isOwnInbox }: Props) {
  const { api } = useSession()
  const [typed, setTyped] = useState('')
  const address = typed.trim()
  const query = { domain, address: isAddress(address) ? address : undefined }
  const path = useDebounced(apiUrl('/probes/:id/dns', { id: probeId, ...query }), 500)
  const [checks, setChecks] = useState(0)
  const key = `${path} ${checks}`
  const loading = useLoad(async () => ({ key, ...(await api.get(path)) }), key, useRound(reloadMs))
  const isChecking = loading[0].state === 'ready' && loading[0].value.key !== key
  const [named, setNamed] = useState<string>()
  const parent = isOwnInbox && loading[0].state === 'ready' ? loading[0].value.offered_parent : null
  const offered = parent === named ? null : parent
  return (
    <Panel
      title="DNS records"
      tools={
        <button type="button" class="button" aria-disabled={isChecking} onClick={() => setChecks(checks + 1)}>
          {isChecking ? 'Checking…' : 'Check again'}
        </button>
      }
    >
      <div class="stack">
        {offered && <ParentOffer key={offered} parent={offered} onNamed={() => setNamed(offered)} />}
        {named && <p role="status">Responders will also reply to future probes below {named}.</p>}
        <div class="fields">
          <TextInput
            label="IP address of the probe (optional)"
            hint="Only if mail leaves from another address than the one below, or none is shown"
            error={address === '' || isAddress(address) ? undefined : 'Enter an address like 192.0.2.21.'}
            value={typed}
            onInput={setTyped}
          />
        </div>
        <Loaded of={loading} what="the DNS records">
          {({ records, dkim }) => (
            <ul class="rows" aria-live="polite">
              {records.map(({ type, name, value, status, detail }) => (
                <li key={`${type} ${name}`}>
                  <code>
                    {name} {type} {value}
                  </code>
                  <Mark mark={recordMarks[status]} />
                  <p class="small quiet row-detail">{detail}</p>
                </li>
              ))}
              {dkim && <DkimRow dkim={dkim} />}
            </ul>
          )}
        </Loaded>
      </div>
    </Panel>
  )
}

function DkimRow({ dkim }: { dkim: NonNullable<ProbeRecords['dkim']> }) {
  return (
    <li>
      <code>{dkim.name} TXT</code>
      <Mark mark={dkim.signing ? signingMark : optionalMark} />
      <p class="small quiet row-detail">{dkim.detail}</p>
      <div class="row-detail row-copy">
        <CopyBlock label="DKIM key" text={dkim.value} />
      </div>
    </li>
  )
}
