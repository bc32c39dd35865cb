/** The monitors that "Add monitor" has created, with their live state and what each still needs. */
import { hasSetup } from '../../../../common/monitor-types/kinds.ts'
import type { Monitor } from '../../api/resources.ts'
import { monitorHref, withQuery } from '../../links.ts'
import { Mark } from '../../parts/mark.tsx'
import { type Loading, useLoad } from '../../state/hooks.ts'
import { listPath } from '../../state/select.ts'
import { useSession } from '../../state/session.tsx'
import { noAlertsMark } from '../../text/time-to-alert.ts'
import { statusMark } from '../../text/verdicts.ts'
import { Reasons, Remedies } from './first-mail.tsx'

/** Those that have been deleted meanwhile are left out. */
export function useNewMonitors(ids: readonly string[]): [Loading<Monitor[]>, () => void] {
  const { api, state, dispatch } = useSession()
  const [loading, reload] = useLoad(
    async () => {
      const { items } = await api.list(listPath({ ids: ids.join() }), ids.length)
      dispatch({ type: 'monitors_loaded', monitors: items })
      return items
    },
    ids.join(),
    state.loads,
  )
  if (loading.state !== 'ready') return [loading, reload]
  const value = ids
    .filter((id) => !state.deleted.has(id))
    .flatMap((id) => state.monitors.get(id) ?? loading.value.find((one) => one.id === id) ?? [])
  return [{ ...loading, value }, reload]
}

export const NewMonitors = ({ monitors }: { monitors: readonly Monitor[] }) => (
  <ul class="rows" aria-label="New monitors">
    {monitors.map((monitor) => (
      <Row key={monitor.id} monitor={monitor} />
    ))}
  </ul>
)

function Row({ monitor }: { monitor: Monitor }) {
  const { params } = useSession().route
  const { id, name, kind, decision, pause } = monitor
  const stepHref = (step: string) => withQuery(`${monitorHref(id)}/${step}`, params)
  return (
    <li>
      <a href={monitorHref(id)}>{name}</a>
      <Mark mark={statusMark(pause ? 'paused' : decision, kind)} />
      {decision === 'pending' ? (
        <div class="stack row-detail">
          <Reasons monitor={monitor} />
          <div class="actions">
            {hasSetup(kind) && (
              <a class="button" href={stepHref('install')}>
                {setupTitle(monitor)}
              </a>
            )}
            <Remedies monitor={monitor} />
          </div>
        </div>
      ) : (
        noAlertsMark(monitor) && (
          <p class="row-detail">
            <a href={stepHref('woken')}>Choose who is alerted</a>
          </p>
        )
      )}
    </li>
  )
}

export const setupTitle = ({ kind }: Monitor): string =>
  kind === 'forward' ? 'Set up the forward' : 'Install the responder'
