/** The quorums and responders that other mail settings of a probe would affect. */
import { useState } from 'preact/hooks'
import { several } from '../../../core/text/numbers.ts'
import type { ProbeMailPreview } from '../../api/resources.ts'
import { apiUrl, type BodyOf } from '../../api/routes.ts'
import { type Values, valueAt } from '../../forms/values.ts'
import { monitorHref } from '../../links.ts'
import { ActionError } from '../../parts/panel.tsx'
import { useAction } from '../../state/hooks.ts'
import { useSession } from '../../state/session.tsx'

export type MailValues = BodyOf<'PUT /probes/:id/mail'>

export const previewPath = (id: string, cursor?: string) =>
  apiUrl('/probes/:id/mail/preview', { id, limit: 10, cursor })

export const hasEffect = ({ same_location_as, references, data }: ProbeMailPreview): boolean =>
  [same_location_as, references, data].some((list) => list.length > 0)

/** What the effect depends on. */
export const subjectOf = (values: Values): string =>
  JSON.stringify([values.address, valueAt(values, 'smtp.host')])

type Props = { probeId: string; values: MailValues; preview: ProbeMailPreview }

export function MailEffect({ probeId, values, preview }: Props) {
  const { api } = useSession()
  const [{ same_location_as, losing_quorum, needing_update, references, data, next_cursor }, setRead] =
    useState(preview)
  const [reading, readMore] = useAction(async () => {
    const next = await api.sendSlow('POST', previewPath(probeId, next_cursor ?? ''), values)
    setRead({ ...next, data: [...data, ...next.data] })
  })
  return (
    <div class="stack field-wide" role="alert">
      <h3>Before you save</h3>
      {same_location_as.length > 0 && (
        <p>
          This probe would count as one location with {same_location_as.join(', ')}, because of a shared mail
          domain or SMTP server.
        </p>
      )}
      {losing_quorum > 0 && (
        <p class="tone-warn strong">
          {several(losing_quorum, 'monitor')} would have too few independent locations to confirm an outage.
        </p>
      )}
      {needing_update > 0 && (
        <p class="tone-warn strong">
          {several(needing_update, 'responder')} would need an update for {String(values.address)}. Until
          then, a message from here that gets no reply does not count. The list of probes shows the steps once
          you have saved.
        </p>
      )}
      {references.length > 0 && <p>These reference servers need the new domain: {references.join(', ')}.</p>}
      {data.length > 0 && (
        <ul class="rows">
          {data.map(({ id, name, loses_quorum, needs_update }) => (
            <li key={id}>
              <a href={monitorHref(id)}>{name}</a>
              <span class="quiet">
                {[loses_quorum && 'loses its quorum', needs_update && 'needs an update']
                  .filter(Boolean)
                  .join(', ')}
              </span>
            </li>
          ))}
        </ul>
      )}
      {next_cursor !== null && (
        <p>
          <button type="button" class="button" onClick={readMore}>
            Show more
          </button>
        </p>
      )}
      <ActionError of={[reading]} />
    </div>
  )
}
