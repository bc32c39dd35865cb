import { ActionError, Panel } from '../parts/panel.tsx'
import { Moment } from '../parts/time.tsx'
import { useAction } from '../state/hooks.ts'
import { Button } from './credential-form.tsx'
import type { Sessions } from './types.ts'

/** `end` is null for somebody who may only look. */
type Props = { sessions: Sessions; end: ((which: { session_id?: string }) => Promise<void>) | null }

export function SessionsPanel({ sessions, end }: Props) {
  const others = sessions.filter(({ is_current }) => !is_current).length
  const all = others === sessions.length ? 'End all' : 'End all others'
  return (
    <Panel title="Sessions" tools={end && others > 1 && <End label={all} end={() => end({})} />}>
      {sessions.length === 0 && <p class="quiet">Not signed in anywhere.</p>}
      <ul class="rows account-rows">
        {sessions.map(({ id, browser, created_at, is_current }) => (
          <li key={id}>
            <div>
              <strong>{browser ?? 'Unknown browser'}</strong>
              <p class="quiet small">
                Signed in <Moment time={created_at} />
              </p>
            </div>
            {is_current && <span class="quiet">This browser</span>}
            {!is_current && end && <End label="End session" end={() => end({ session_id: id })} />}
          </li>
        ))}
      </ul>
    </Panel>
  )
}

function End({ label, end }: { label: string; end: () => Promise<void> }) {
  const [doing, start] = useAction(end)
  return (
    <>
      <Button onClick={start}>{label}</Button>
      <ActionError of={[doing]} />
    </>
  )
}
