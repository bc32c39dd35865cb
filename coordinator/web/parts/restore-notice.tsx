/** Tells the operator's staff that a backup was restored, until an administrator dismisses it. */
import { useEffect } from 'preact/hooks'
import { type Answer, apiUrl } from '../api/routes.ts'
import { useAction, useLoad, useRound } from '../state/hooks.ts'
import { useSession } from '../state/session.tsx'
import { StateShape } from './mark.tsx'
import { ActionError } from './panel.tsx'
import { Moment } from './time.tsx'

type Restore = Answer<'GET', '/restores'>['data'][number]

/** A restore ends the live link, so an open dashboard asks again when that is back. */
export function RestoreNotices() {
  const { api, state } = useSession()
  const [loading, reload] = useLoad(() => api.get('/restores'), '', state.link.state)
  const restores = loading.state === 'ready' ? loading.value.data : []
  return restores.length === 0 ? null : <Notices restores={restores} reload={reload} />
}

function Notices({ restores, reload }: { restores: Restore[]; reload: () => void }) {
  // Probes come back one by one.
  const round = useRound(15_000)
  useEffect(reload, [round])
  return (
    <>
      {restores.map((restore) => (
        <Notice key={restore.id} restore={restore} reload={reload} />
      ))}
    </>
  )
}

function Notice({ restore, reload }: { restore: Restore; reload: () => void }) {
  const { api, mayAct, route } = useSession()
  const { id, backup_at, restored_at, was_running, undone, refused_probes } = restore
  const [dismissing, dismiss] = useAction(() =>
    api.post(apiUrl('/restores/:id/dismiss', { id })).then(reload),
  )
  return (
    <aside class="stale restore-notice" aria-label="Restore">
      <StateShape shape="alert" />
      <div>
        <p>
          <strong>
            The backup from <Moment time={backup_at} /> was restored
          </strong>{' '}
          (<Moment time={restored_at} />
          ).{' '}
          {was_running
            ? 'Every change in between is undone.'
            : 'Mailscout was stopped when it was made, so nothing is lost unless it ran again in between.'}
        </p>
        {/* On a phone it fills the screen, so only the overview has it unfolded. */}
        <details open={was_running && route.collection === ''}>
          <summary>{was_running ? 'What to check' : 'What to check if it did'}</summary>
          <ul>
            {undone.map((text) => (
              <li key={text}>{text}</li>
            ))}
          </ul>
        </details>
        {refused_probes.length > 0 && <RefusedProbes probes={refused_probes} />}
        {mayAct && (
          <button type="button" class="button" onClick={dismiss}>
            Dismiss for everybody
          </button>
        )}
        <ActionError of={[dismissing]} />
      </div>
    </aside>
  )
}

const RefusedProbes = ({ probes }: { probes: Restore['refused_probes'] }) => (
  <div>
    <p>
      <strong>These probes were refused, and need a new enrollment.</strong> Ignore any address that is not
      yours.
    </p>
    <ul>
      {probes.map(({ id, name, address }) => (
        <li key={id}>
          {name === null ? `An unknown probe (…${id.slice(-6)})` : <a href={`#/probes/${id}`}>{name}</a>}
          {address !== null && ` at ${address}`}:{' '}
          {name === null ? <a href="#/probes">add it again</a> : 'click Re-enroll on its page'}, and run the
          new command on its host.
        </li>
      ))}
    </ul>
  </div>
)
