/** The rungs of an escalation ladder, for incidents and drills. They go into `.ladder > ol`. */
import type { ComponentChildren } from 'preact'
import { secondMs } from '../../../common/durations.ts'
import type { LadderRung } from '../../contract/alerting/ladder.ts'
import type { AlertStatus } from '../../core/alerting/ladder.ts'
import { rungTitle, statusWords } from '../../core/text/ladder.ts'
import { useNow } from '../state/hooks.ts'
import { channelName } from '../text/destinations.ts'
import { howLong, timeOf } from '../text/time.ts'
import type { Mark as MarkText } from '../text/verdicts.ts'
import { Mark, StateShape } from './mark.tsx'
import { Moment } from './time.tsx'

type Look = Omit<MarkText, 'word'>

/** Best first. A rung looks like the best of its recipients. */
export const looks: Record<AlertStatus, Look> = {
  delivered: { tone: 'good', shape: 'check', meaning: 'The provider reports that it has arrived.' },
  sent: { tone: 'idle', shape: 'check', meaning: 'The provider accepted it. That does not prove delivery.' },
  sending: { tone: 'idle', shape: 'dots', meaning: '' },
  retrying: { tone: 'warn', shape: 'alert', meaning: '' },
  unanswered: { tone: 'warn', shape: 'cross', meaning: 'Nobody took the call.' },
  failed: { tone: 'bad', shape: 'cross', meaning: '' },
  cancelled: { tone: 'idle', shape: 'dash', meaning: 'It was no longer needed.' },
  planned: { tone: 'idle', shape: 'ring', meaning: '' },
}

type Recipient = LadderRung['recipients'][number]
export type RungOf<To> = Omit<LadderRung, 'recipients'> & { recipients: To[] }

type TakenProps<To> = {
  rung: RungOf<To>
  /** Follows a recipient's status. By default its time, if that is later than the rung's. */
  detailOf?: (to: To) => ComponentChildren
}

export function TakenRung<To extends Recipient>({ rung, detailOf }: TakenProps<To>) {
  const laterTime = ({ at }: To) => timeOf(at) - timeOf(rung.at) >= secondMs && <Moment time={at} seconds />
  const best = Object.values(looks).find((look) =>
    rung.recipients.some(({ status }) => looks[status] === look),
  )
  return (
    <Rung look={best ?? looks.sent} title={rungTitle(rung)} at={rung.at}>
      {rung.recipients.map((to) => (
        <p key={to.address} class="ladder-recipient">
          <Who to={to} /> <Mark mark={{ ...looks[to.status], word: statusWords[to.status] }} />
          {(detailOf ?? laterTime)(to)}
          {to.error !== null && <span class="ladder-error quiet small">{to.error}</span>}
        </p>
      ))}
    </Rung>
  )
}

export function UpcomingRung({ rung, isNext }: { rung: LadderRung; isNext: boolean }) {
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

export function Who({ to: { name, address, channel } }: { to: Recipient }) {
  return (
    <span title={address}>
      <bdi>{name ?? `${address} (removed)`}</bdi> by {channelName(channel)}
    </span>
  )
}

type RungProps = {
  look: Look
  title: string
  at?: string
  class?: string
  tools?: ComponentChildren
  children?: ComponentChildren
}

export function Rung({ look, title, at, class: extra, tools, children }: RungProps) {
  return (
    <li class={extra}>
      <span class={`ladder-node tone-${look.tone}`}>
        <StateShape shape={look.shape} />
      </span>
      <p class="ladder-head">
        <strong class="num">{title}</strong> {at !== undefined && <Moment time={at} seconds />}
        {tools}
      </p>
      {children}
    </li>
  )
}
