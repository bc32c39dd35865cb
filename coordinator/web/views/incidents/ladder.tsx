/** The escalation of an incident: who was alerted, who has acknowledged it, and who is next. */
import { useEffect, useRef } from 'preact/hooks'
import { secondMs } from '../../../../common/durations.ts'
import type { Ladder, LadderRung } from '../../../contract/alerting/ladder.ts'
import { ladderNotes, ownerTitles, rungTitle } from '../../../core/text/ladder.ts'
import type { Incident } from '../../api/resources.ts'
import { apiUrl } from '../../api/routes.ts'
import { incidentHref, parseRoute, withQuery } from '../../links.ts'
import { Loaded, Panel } from '../../parts/panel.tsx'
import { looks, Rung, TakenRung, UpcomingRung } from '../../parts/rungs.tsx'
import { useLoad, useRound } from '../../state/hooks.ts'
import { notificationsOf } from '../../state/select.ts'
import { useSession } from '../../state/session.tsx'
import { timeOf } from '../../text/time.ts'

/** An edit of a policy, schedule or maintenance window sends no event about the incident. */
const renewMs = 10 * secondMs

/** The incident's page, scrolled to its ladder. */
export const ladderHref = (id: string): string => withQuery(incidentHref(id), { show: 'escalation' })

export function LadderPanel({ incident }: { incident: Incident }) {
  const { api, state, me } = useSession()
  const { id, kind, acknowledged_at, resolved_at, team } = incident
  const round = useRound(renewMs)
  const sent = notificationsOf(state, id).map((one) => one.state + one.delivery)
  const changes = [state.loads, kind, acknowledged_at, team?.acknowledged_at, resolved_at ?? round, sent]
  const escalation = useLoad(() => api.get(apiUrl('/incidents/:id/escalation', { id })), id, changes.join())
  const content = useRef<HTMLDivElement>(null)
  const isReady = escalation[0].state === 'ready'
  useEffect(() => {
    if (isReady && parseRoute(location.hash).params.show === 'escalation')
      content.current?.scrollIntoView({ block: 'center' })
  }, [isReady])
  return (
    <Panel title="Escalation">
      <div ref={content}>
        <Loaded of={escalation} what="the escalation">
          {({ ladders }) =>
            ladders.map((ladder) => (
              <OwnersLadder key={ladder.owner} ladder={ladder} isTitled={ladders.length > 1} />
            ))
          }
        </Loaded>
        {me.customer_id !== null && team !== null && <p>{teamSentence(team)}</p>}
      </div>
    </Panel>
  )
}

/** All that a customer learns of the team's escalation. */
function teamSentence({ alerted_at, acknowledged_at }: NonNullable<Incident['team']>): string {
  if (acknowledged_at !== null) return 'The operator has acknowledged it.'
  return alerted_at === null ? 'The operator has not been alerted.' : 'The operator was alerted.'
}

function OwnersLadder({ ladder, isTitled }: { ladder: Ladder; isTitled: boolean }) {
  const { taken, upcoming, acknowledged_at, acknowledged_by } = ladder
  const isLater = ({ at }: LadderRung) => acknowledged_at !== null && timeOf(at) > timeOf(acknowledged_at)
  const show = (rung: LadderRung) => <TakenRung key={rungTitle(rung)} rung={rung} />
  const notes = ladderNotes(ladder)
  return (
    <div class="ladder">
      {isTitled && <h3>{ownerTitles[ladder.owner]}</h3>}
      <ol>
        {taken.filter((rung) => !isLater(rung)).map(show)}
        {acknowledged_at !== null && (
          <Rung
            look={looks.delivered}
            title={`Acknowledged${acknowledged_by === null ? '' : ` by ${acknowledged_by}`}`}
            at={acknowledged_at}
          />
        )}
        {taken.filter(isLater).map(show)}
        {upcoming.map((rung, index) => (
          <UpcomingRung key={index} rung={rung} isNext={index === 0} />
        ))}
      </ol>
      {notes.length > 0 && <p class="quiet">{notes.join(' ')}</p>}
    </div>
  )
}
