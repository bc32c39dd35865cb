/** The iCalendar URL for subscribing to the shifts. */
import { useState } from 'preact/hooks'
import type { Schedule } from '../../api/resources.ts'
import { apiUrl } from '../../api/routes.ts'
import { CopyBlock } from '../../parts/copy.tsx'
import { ActionError, Panel } from '../../parts/panel.tsx'
import { useAction } from '../../state/hooks.ts'
import { useSession } from '../../state/session.tsx'

export function Feed({ schedule: { id, has_feed }, onChange }: { schedule: Schedule; onChange: () => void }) {
  const { api, mayAct } = useSession()
  const [url, setUrl] = useState<string | null>(null)
  const [renewing, renew] = useAction(async () => {
    setUrl((await api.post(apiUrl('/schedules/:id/feed', { id }))).url)
    onChange()
  })
  const [revoking, revoke] = useAction(async () => {
    await api.send('DELETE', apiUrl('/schedules/:id/feed', { id }))
    setUrl(null)
    onChange()
  })
  if (!mayAct) return null
  return (
    <Panel title="Calendar feed">
      <div class="stack">
        <p class="quiet">
          Subscribe to the shifts in a calendar program. Whoever has the address can read them, and it is
          shown only once.
        </p>
        {url !== null && <CopyBlock label="iCalendar address" text={url} />}
        <div class="actions">
          <button type="button" class="button" onClick={renew}>
            {has_feed ? 'Replace address' : 'Create address'}
          </button>
          {has_feed && (
            <button type="button" class="button" onClick={revoke}>
              Switch off
            </button>
          )}
          <ActionError of={[renewing, revoking]} />
        </div>
      </div>
    </Panel>
  )
}
