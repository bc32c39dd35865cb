/** The URL to enter at each SMS provider for incoming replies. They are secret, so they load on demand. */
import { useState } from 'preact/hooks'
import { CopyBlock } from '../../parts/copy.tsx'
import { Loaded } from '../../parts/panel.tsx'
import { useLoad } from '../../state/hooks.ts'
import { useSession } from '../../state/session.tsx'

export function ReplyUrls() {
  const { me } = useSession()
  const [isOpen, setOpen] = useState(false)
  if (me.scope !== 'operator') return null
  return (
    <details class="disclose" onToggle={({ currentTarget }) => setOpen(currentTarget.open)}>
      <summary>URLs for SMS replies</summary>
      {isOpen && <Urls />}
    </details>
  )
}

function Urls() {
  const { api } = useSession()
  const loading = useLoad(async () => (await api.get('/sms-gateways')).data, 'once')
  return (
    <Loaded of={loading} what="the SMS gateways">
      {(gateways) => (
        <div class="stack">
          <p>
            Replies reach Mailscout only through these URLs. Enter the gateway’s URL at its provider for
            incoming SMS, and keep it secret.
          </p>
          {gateways.map(({ name, reply_url, sender_is_name }) =>
            reply_url === null ? (
              <p key={name} class="quiet">
                {name} cannot pass on replies.
              </p>
            ) : (
              <div key={name} class="stack">
                <CopyBlock text={reply_url} label={`URL for ${name}`} />
                {sender_is_name && (
                  <p class="field-hint">
                    Nobody can reply yet, because the sender of {name} is a name. Change it to a number.
                  </p>
                )}
              </div>
            ),
          )}
        </div>
      )}
    </Loaded>
  )
}
