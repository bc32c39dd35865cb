/** The top of the incident page: its account, to read, copy or print. */

import { useRef, useState } from 'preact/hooks'
import { secondMs } from '../../../../common/durations.ts'
import type { Reader } from '../../../core/incidents/account/facts.ts'
import { ownCustomerId } from '../../../core/operations/built-in.ts'
import { isTimeZone } from '../../../core/time/local-time.ts'
import type { Incident } from '../../api/resources.ts'
import { apiUrl } from '../../api/routes.ts'
import { CopyButton } from '../../parts/copy.tsx'
import { Loaded, Panel } from '../../parts/panel.tsx'
import { Segments } from '../../parts/segments.tsx'
import { useLoad, useRound } from '../../state/hooks.ts'
import { notificationsOf } from '../../state/select.ts'
import { useSession } from '../../state/session.tsx'

/** An open outage gets longer, and other monitors join it, without an event about this incident. */
const renewMs = 15 * secondMs

const versions = [
  { value: 'operator', label: 'Internal' },
  { value: 'customer', label: 'For the customer' },
] as const

function browserZone(): string {
  const { timeZone } = Intl.DateTimeFormat().resolvedOptions()
  return isTimeZone(timeZone) ? timeZone : 'UTC'
}

export function AccountPanel({ incident }: { incident: Incident }) {
  const { api, state, zone, me } = useSession()
  const { id, kind, cause, acknowledged_at, resolved_at, team } = incident
  const [reader, setReader] = useState<Reader>('operator')
  const round = useRound(renewMs)
  const text = useRef<HTMLDivElement>(null)
  // The version to forward is in the customer's own zone.
  const query =
    reader === 'customer' ? { for: reader } : { time_zone: zone === 'utc' ? 'UTC' : browserZone() }
  const url = apiUrl('/incidents/:id/account', { id, ...query })
  const sent = notificationsOf(state, id).map((one) => one.state + one.delivery)
  const changes = [
    state.loads,
    incident.correction?.id,
    kind,
    cause.text,
    acknowledged_at,
    team?.acknowledged_at,
    resolved_at ?? round,
    sent,
  ]
  const loading = useLoad(() => api.get(url), url, changes.join())
  // Until the other version has loaded, this is still the previous one.
  const account =
    loading[0].state === 'ready' && (reader === 'operator' || loading[0].value.for === reader)
      ? loading[0].value
      : undefined
  const tools = (
    <div class="account-tools">
      {me.customer_id === null && incident.customer_id !== ownCustomerId && (
        <Segments legend="Version" name="account" options={versions} value={reader} onChange={setReader} />
      )}
      <CopyButton text={account?.text} label="the account" source={text} />
      <button type="button" class="button button-small" disabled={!account} onClick={() => window.print()}>
        Print
      </button>
    </div>
  )
  return (
    <Panel title={resolved_at === null ? 'What is happening' : 'What happened'} tools={tools} class="account">
      <Loaded of={loading} what="the account">
        {({ title, paragraphs }) => (
          <div class="account-text" ref={text}>
            <h3>{title}</h3>
            {paragraphs.map((paragraph) => (
              <p key={paragraph}>{paragraph}</p>
            ))}
          </div>
        )}
      </Loaded>
    </Panel>
  )
}
