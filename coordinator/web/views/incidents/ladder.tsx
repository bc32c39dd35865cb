/** The escalation of an incident: who was alerted, who has acknowledged it, and who is next. */
import type { ComponentChildren } from 'preact'
import { useEffect, useRef } from 'preact/hooks'
import { secondMs } from '../../../../common/durations.ts'
import type { Ladder, LadderRung } from '../../../contract/alerting/ladder.ts'
import type { AlertStatus } from '../../../core/alerting/ladder.ts'
import { ladderNotes, ownerTitles, rungTitle, statusWords } from '../../../core/text/ladder.ts'
import type { Incident } from '../../api/resources.ts'
import { apiUrl } from '../../api/routes.ts'
import { incidentHref, parseRoute, withQuery } from '../../links.ts'
import { Mark, StateShape } from '../../parts/mark.tsx'
import { Loaded, Panel } from '../../parts/panel.tsx'
import { Moment } from '../../parts/time.tsx'
import { useLoad, useNow, useRound } from '../../state/hooks.ts'
import { notificationsOf } from '../../state/select.ts'
import { useSession } from '../../state/session.tsx'
import { channelName } from '../../text/destinations.ts'
import { howLong, timeOf } from '../../text/time.ts'
import type { Mark as MarkText } from '../../text/verdicts.ts'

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

type Look = Omit<MarkText, 'word'>

/** Best first. A rung looks like the best of its recipients. */
const looks: Record<AlertStatus, Look> = {
  delivered: { tone: 'good', shape: 'check', meaning: 'The provider reports that it has arrived.' },
  sent: { tone: 'idle', shape: 'check', meaning: 'The provider accepted it. That does not prove delivery.' },
  sending: { tone: 'idle', shape: 'dots', meaning: '' },
  retrying: { tone: 'warn', shape: 'alert', meaning: '' },
  unanswered: { tone: 'warn', shape: 'cross', meaning: 'Nobody took the call.' },
  failed: { tone: 'bad', shape: 'cross', meaning: '' },
  cancelled: { tone: 'idle', shape: 'dash', meaning: 'It was no longer needed.' },
  planned: { tone: 'idle', shape: 'ring', meaning: '' },
}

function TakenRung({ rung }: { rung: LadderRung }) {
  const best = Object.values(looks).find((look) =>
    rung.recipients.some(({ status }) => looks[status] === look),
  )
  return (
    <Rung look={best ?? looks.sent} title={rungTitle(rung)} at={rung.at}>
      {rung.recipients.map((to) => (
        <p key={to.address} class="ladder-recipient">
          <Who to={to} /> <Mark mark={{ ...looks[to.status], word: statusWords[to.status] }} />
          {timeOf(to.at) - timeOf(rung.at) >= secondMs && <Moment time={to.at} seconds />}
          {to.error !== null && <span class="ladder-error quiet small">{to.error}</span>}
        </p>
      ))}
    </Rung>
  )
}

function UpcomingRung({ rung, isNext }: { rung: LadderRung; isNext: boolean }) {
  const waitMs = timeOf(rung.at) - useNow()
  const when = waitMs < secondMs ? 'now' : `in ${howLong(waitMs)}`
  return (
    <Rung
      class={isNext ? 'ladder-next' : 'quiet'}
      look={isNext ? { ...looks.planned, shape: 'clock' } : looks.planned}
      title={`${isNext ? 'Next: ' : ''}${rungTitle(rung)}, ${when}`}
      at={rung.at}
    >
      {rung.recipients.map((to) => (
        <p key={to.address}>
          <Who to={to} />
        </p>
      ))}
    </Rung>
  )
}

function Who({ to: { name, address, channel } }: { to: LadderRung['recipients'][number] }) {
  return (
    <span title={address}>
      <bdi>{name ?? `${address} (removed)`}</bdi> by {channelName(channel)}
    </span>
  )
}

type RungProps = { look: Look; title: string; at: string; class?: string; children?: ComponentChildren }

function Rung({ look, title, at, class: extra, children }: RungProps) {
  return (
    <li class={extra}>
      <span class={`ladder-node tone-${look.tone}`}>
        <StateShape shape={look.shape} />
      </span>
      <p class="ladder-head">
        <strong class="num">{title}</strong> <Moment time={at} seconds />
      </p>
      {children}
    </li>
  )
}
