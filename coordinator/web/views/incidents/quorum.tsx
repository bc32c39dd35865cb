/** The votes of the locations: while a failure is being confirmed, and those that confirmed an outage. */
import type { Kind } from '../../../../common/monitor-types/kinds.ts'
import { isInDoubt } from '../../../core/monitors/display-status.ts'
import { asSentence } from '../../api/problem.ts'
import type { Incident, Monitor, Quorum } from '../../api/resources.ts'
import { apiUrl } from '../../api/routes.ts'
import { LocationName } from '../../parts/location-name.tsx'
import { Mark, StateShape } from '../../parts/mark.tsx'
import { Loaded, Panel } from '../../parts/panel.tsx'
import { useNow, usePoll } from '../../state/hooks.ts'
import { useMonitor } from '../../state/monitors.ts'
import { useSession } from '../../state/session.tsx'
import { hasLocations } from '../../text/locations.ts'
import { alertText, awaitedText, progressText, voteMark, voteText } from '../../text/quorum.ts'

/** A vote also changes without an event, as when a self-check passes. */
const pollMs = 2000

/** A test that is still being deferred has started no confirmation. */
export const showsConfirmation = (monitor: Monitor): boolean =>
  hasLocations(monitor) && isInDoubt(monitor) && monitor.decision_reason !== 'tests_deferred'

export function ConfirmationPanel({ monitor }: { monitor: Monitor }) {
  const { api } = useSession()
  const now = useNow()
  const url = apiUrl('/monitors/:id/quorum', { id: monitor.id })
  const loading = usePoll(() => api.get(url), url, pollMs)
  if (loading[0].state === 'loading') return null
  const failure = monitor.current_failure
  return (
    <Loaded of={loading} what="the quorum">
      {({ confirmation }) =>
        confirmation && (
          <Panel
            title={monitor.incident_id === null ? 'Why there is no alert yet' : 'Why it is not confirmed'}
            class="quorum"
          >
            <p>
              <strong>{progressText(confirmation)}.</strong> {failure && asSentence(failure.text)}
            </p>
            <p class="notice tone-warn">
              <StateShape shape="clock" />
              <span>
                {awaitedText(confirmation, now)}{' '}
                {failure?.greylisting && 'This may be greylisting, so the alert waits longer.'}{' '}
                <span class="notice-line">{alertText(confirmation, monitor, now)}</span>
              </span>
            </p>
            <Votes quorum={confirmation} kind={monitor.kind} isFinal={false} />
          </Panel>
        )
      }
    </Loaded>
  )
}

export function QuorumPanel({
  incident: { quorum, monitor_id, monitor_kind, resolved_at },
}: {
  incident: Incident
}) {
  const isOpen = resolved_at === null
  const { monitor } = useMonitor(monitor_id, isOpen && quorum === null)
  if (quorum === null)
    return isOpen && monitor && showsConfirmation(monitor) ? <ConfirmationPanel monitor={monitor} /> : null
  if (quorum.votes.length < 2) return null
  return (
    <Panel title="How it was confirmed" note={`${quorum.needed} needed`} class="quorum">
      <Votes quorum={quorum} kind={monitor_kind} isFinal />
    </Panel>
  )
}

function Votes({ quorum, kind, isFinal }: { quorum: Quorum; kind: Kind; isFinal: boolean }) {
  return (
    <ol class="quorum-votes" aria-label="Votes">
      {quorum.votes.map((vote) => (
        <li key={vote.probe_id}>
          <LocationName probeId={vote.probe_id} name={vote.region} />
          <Mark mark={voteMark(vote, kind)} />
          <p class="quiet">{voteText(vote, quorum, kind, isFinal)}</p>
        </li>
      ))}
    </ol>
  )
}
