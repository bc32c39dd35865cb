/** A drill's messages as a ladder: as they are planned before its start, and as they went. */
import { secondMs } from '../../../common/durations.ts'
import { isSystem } from '../../core/notifications/channels.ts'
import { rungTitle } from '../../core/text/ladder.ts'
import { measured } from '../../core/text/numbers.ts'
import type { Drill, DrillMessage, DrillPreview } from '../api/resources.ts'
import { Mark } from '../parts/mark.tsx'
import { looks, Rung, type RungOf, TakenRung, UpcomingRung, Who } from '../parts/rungs.tsx'
import { howLong, timeOf } from '../text/time.ts'

/** A drill has one round, so each step is one rung. */
function rungsOf(messages: readonly DrillMessage[]): RungOf<DrillMessage>[] {
  const rungs = new Map<number, RungOf<DrillMessage>>()
  for (const message of messages.toSorted((a, b) => a.step - b.step || a.after_ms - b.after_ms)) {
    const { step, at } = message
    if (!rungs.has(step)) rungs.set(step, { kind: 'down', step, round: 0, at, recipients: [] })
    rungs.get(step)?.recipients.push(message)
  }
  return [...rungs.values()]
}

export function PlannedLadder({ preview: { messages, silent_steps } }: { preview: DrillPreview }) {
  const silent = silent_steps.map((step) => ({ kind: 'down' as const, step, round: 0, recipients: [] }))
  return (
    <div class="ladder">
      <ol>
        {[...rungsOf(messages), ...silent]
          .toSorted((a, b) => a.step - b.step)
          .map((rung) => (
            <PlannedRung key={rung.step} title={rungTitle(rung)} recipients={rung.recipients} />
          ))}
      </ol>
      <SystemsNote messages={messages} />
    </div>
  )
}

function PlannedRung({ title, recipients }: { title: string; recipients: DrillMessage[] }) {
  const [first] = recipients
  if (first === undefined)
    return (
      <Rung look={looks.retrying} title={`${title} reaches nobody`}>
        <p>Nobody in it is on call, or has a working destination.</p>
      </Rung>
    )
  const when = (afterMs: number) => (afterMs < secondMs ? 'at once' : `after ${howLong(afterMs)}`)
  return (
    <Rung look={looks.planned} title={`${title}, ${when(first.after_ms)}`}>
      {recipients.map((to) => (
        <p key={to.channel + to.address}>
          <Who to={to} />
          {to.after_ms > first.after_ms && `, ${when(to.after_ms)}`}
        </p>
      ))}
    </Rung>
  )
}

export function DrillLadder({ drill }: { drill: Drill }) {
  const { messages, status, acknowledged_by, ends_at } = drill
  const taken = rungsOf(messages.filter((one) => one.status !== 'planned'))
  const upcoming = rungsOf(messages.filter((one) => one.status === 'planned'))
  const ends = {
    acknowledged: { look: looks.delivered, title: `Acknowledged by ${acknowledged_by}` },
    unanswered: { look: looks.failed, title: 'Ended without an acknowledgement' },
    stopped: { look: looks.cancelled, title: 'Stopped' },
  }
  const detailOf = (message: DrillMessage) => <Timing message={message} isOver={status !== 'running'} />
  return (
    <div class="ladder">
      <ol>
        {taken.map((rung) => (
          <TakenRung key={rung.step} rung={rung} detailOf={detailOf} />
        ))}
        {upcoming.map((rung, index) => (
          <UpcomingRung key={`planned ${rung.step}`} rung={rung} isNext={index === 0} />
        ))}
        {status !== 'running' && <Rung {...ends[status]} at={ends_at} />}
      </ol>
      {status === 'running' && upcoming.length === 0 && <p class="quiet">No step is left.</p>}
      <SystemsNote messages={messages} />
    </div>
  )
}

function Timing({ message, isOver }: { message: DrillMessage; isOver: boolean }) {
  const { status, channel, at, after_ms, answered_at } = message
  const hasLeft = status === 'sent' || status === 'delivered'
  const answerMs = Math.max(0, timeOf(answered_at) - timeOf(at))
  return (
    <>
      {hasLeft && <span class="quiet num">{measured(after_ms)} after the start</span>}
      {answered_at !== null ? (
        <Mark mark={{ ...looks.delivered, word: `Answered ${measured(answerMs)} later`, meaning: '' }} />
      ) : (
        hasLeft && !isSystem(channel) && isOver && <span class="quiet">No answer</span>
      )}
    </>
  )
}

function SystemsNote({ messages }: { messages: readonly DrillMessage[] }) {
  if (!messages.some(({ channel }) => isSystem(channel))) return null
  return <p class="quiet">Webhooks and PagerDuty get only their test event, and cannot acknowledge it.</p>
}
