/** The last paragraph of an account: who was alerted, when it reached them, and who acknowledged. */
import { formatDuration, secondMs } from '../../../../common/durations.ts'
import { channelNames } from '../../notifications/channels.ts'
import { several } from '../../text/numbers.ts'
import type { Clock } from './clock.ts'
import type { AccountFacts, Acknowledged, Hold, SentAlert } from './facts.ts'

const peopleMax = 5
/** Less is the ordinary time that a provider takes. */
const lateMs = 20 * secondMs

const ranks = ['delivered', 'sent', 'sending', 'missed', 'cancelled'] as const

function statusOf({ state, delivery }: SentAlert): (typeof ranks)[number] {
  if (state === 'cancelled') return state
  if (state === 'pending' || state === 'sending') return 'sending'
  if (state === 'failed' || delivery === 'failed' || delivery === 'unanswered') return 'missed'
  return delivery === 'delivered' ? delivery : 'sent'
}

const isOut = (alert: SentAlert): boolean => ranks.indexOf(statusOf(alert)) <= ranks.indexOf('sent')
const timeOf = ({ delivered_ms, accepted_ms, due_ms }: SentAlert): number =>
  delivered_ms ?? accepted_ms ?? due_ms

/** It asks for no acknowledgement. */
const isNotice = ({ kind, side }: SentAlert): boolean => kind === 'unconfirmed' && side !== 'operator'

/** `later`: the first that is known to have arrived, if that was a later one. */
type Told = { alert: SentAlert; later: SentAlert | undefined }

/** For each person the alert that is best known to have arrived, in the order in which they were due. */
function bestOfEach(alerts: readonly SentAlert[]): Told[] {
  const told = [...Map.groupBy(alerts, (one) => `${one.person_id} ${isNotice(one)}`).values()].flatMap(
    (theirs) => {
      const [best] = theirs.toSorted(
        (a, b) => ranks.indexOf(statusOf(a)) - ranks.indexOf(statusOf(b)) || timeOf(a) - timeOf(b),
      )
      const [first] = theirs.filter(isOut).toSorted((a, b) => sentMs(a) - sentMs(b))
      if (best === undefined) return []
      const isLater = first !== undefined && sentMs(best) > sentMs(first) + lateMs
      return isLater ? { alert: first, later: best } : { alert: best, later: undefined }
    },
  )
  return told.toSorted((a, b) => a.alert.due_ms - b.alert.due_ms || timeOf(a.alert) - timeOf(b.alert))
}

const sentMs = ({ accepted_ms, due_ms }: SentAlert): number => accepted_ms ?? due_ms

function nameOf({ name, side }: SentAlert): string {
  if (side === 'operator') return 'the operator'
  if (name === null) return side === 'team' ? 'a former contact of the team' : 'a former contact'
  return side === 'team' ? `${name} of the operator’s team` : name
}

function unsentSentence(alert: SentAlert, subject: string, clock: Clock): string {
  const { channel, delivery, has_failed, in_doubt } = alert
  const name = nameOf(alert)
  const by = `by ${channelNames[channel]}`
  const status = statusOf(alert)
  if (delivery === 'unanswered') return `The call to ${name} at ${clock.at(timeOf(alert))} was not answered.`
  if (in_doubt && delivery !== 'failed') return `${subject} to ${name} ${by} may or may not have arrived.`
  if (status === 'missed') return `${subject} ${by} did not reach ${name}.`
  if (status === 'sending')
    return `${subject} to ${name} ${by} ${has_failed ? 'could not be sent yet' : 'is being sent'}.`
  const fate = has_failed ? 'could not be sent in time' : 'was canceled before it was sent'
  return `${subject} to ${name} ${fate}.`
}

function alertSentence(alert: SentAlert, facts: AccountFacts, clock: Clock, opening = 'The alert'): string {
  const { kind, channel, delivery, due_ms, accepted_ms, delivered_ms } = alert
  const subject = isNotice(alert) ? 'A notice that the status was unknown' : opening
  if (!isOut(alert) || accepted_ms === null) return unsentSentence(alert, subject, clock)
  const name = nameOf(alert)
  const by = `by ${channelNames[channel]}`
  // An alert about a flapping monitor stands for its later outages.
  if (accepted_ms < facts.opened_ms - lateMs)
    return `An earlier alert, sent to ${name} ${by} at ${clock.at(accepted_ms)}, covered this outage too.`
  const waitedMs = timeOf(alert) - due_ms
  const remarks = [
    ...(waitedMs < lateMs ? [] : [`${formatDuration(waitedMs)} after it was due`]),
    ...(kind === 'past' && !facts.is_past ? ['when the outage was over'] : []),
  ]
  const when = [clock.at(timeOf(alert)), ...remarks].join(', ')
  if (delivery === 'delivered' && delivered_ms !== null) return `${subject} reached ${name} ${by} at ${when}.`
  const receipt =
    delivery === 'delivered' ? ', and was delivered' : delivery === 'missing' ? ', but no receipt came' : ''
  return `${subject} was sent to ${name} ${by} at ${when}${receipt}.`
}

/** `whenSent` is for an incident with alerts all the same. */
const holdTexts: Record<Hold, { reason: string; whenSent?: string }> = {
  page_suppressed_by_maintenance: {
    reason: 'the monitor was in maintenance',
    whenSent: 'were held back during maintenance.',
  },
  page_held_by_fleet_guard: {
    reason: 'alerts were held while many mail systems failed at once',
    whenSent: 'were held briefly, because many mail systems failed at once.',
  },
  page_suppressed_by_flapping: { reason: 'the alert about an earlier outage still applied' },
  no_policy: { reason: 'the monitor has no escalation policy' },
  explained_by_fault: { reason: 'a fault in the monitoring explains it, and the operator gets that' },
  nobody_to_page: { reason: 'no contact could be reached' },
}

export function alertSentences(facts: AccountFacts, clock: Clock): string[] {
  const { holds, team_alerted_ms, ending } = facts
  const people = bestOfEach(facts.alerts)
  const sent = facts.alerts.filter((alert) => isOut(alert) && !isNotice(alert))
  // A step that was canceled because somebody had answered is no news.
  const told = sent.length > 0 ? people.filter(({ alert }) => statusOf(alert) !== 'cancelled') : people
  const team =
    team_alerted_ms === null ? [] : [`The operator’s team was alerted at ${clock.at(team_alerted_ms)}.`]
  if (told.length + team.length === 0) {
    const hold = holds.find(({ type }) => type !== 'explained_by_fault' || facts.kind === 'unconfirmed')
    const nobody = facts.kind === 'unconfirmed' ? 'No contact' : 'Nobody'
    const because = hold === undefined ? '' : `, because ${holdTexts[hold.type].reason}`
    return [`${nobody} ${ending === null ? 'has been' : 'was'} alerted${because}.`]
  }
  const rest = told.slice(peopleMax)
  const out = rest.filter(({ alert }) => isOut(alert)).length
  const firstMs = Math.min(...sent.map(sentMs), team_alerted_ms ?? Number.POSITIVE_INFINITY)
  const held = (isLater: boolean) =>
    holds.flatMap(({ type, at_ms }) => {
      const { whenSent } = holdTexts[type]
      return whenSent && at_ms > firstMs === isLater
        ? `${isLater ? 'Further alerts' : 'Alerts'} ${whenSent}`
        : []
    })
  return [
    ...held(false),
    ...team,
    ...told
      .slice(0, peopleMax)
      .flatMap(({ alert, later }) => [
        alertSentence(alert, facts, clock),
        ...(later ? [alertSentence(later, facts, clock, 'A later alert')] : []),
      ]),
    ...(out === 0 ? [] : [`It was also sent to ${several(out, 'more contact')}.`]),
    ...(out === rest.length ? [] : [`It did not go out to ${several(rest.length - out, 'more contact')}.`]),
    ...held(true),
  ]
}

function acknowledgerOf({ side, by }: Acknowledged): string {
  if (side === 'team') return by === null ? 'The operator’s team' : `${by} of the operator’s team`
  if (by === null) return 'Somebody with access to the dashboard'
  return by === 'operator' ? 'The operator' : by
}

export function acknowledgementSentences(facts: AccountFacts, clock: Clock): string[] {
  const { acknowledged, alerts, team_alerted_ms, ending, is_past } = facts
  const sentences = acknowledged
    .toSorted((a, b) => a.at_ms - b.at_ms)
    .map((one) => {
      const then = one.side === 'operator' ? ', while it was unconfirmed' : ''
      return `${acknowledgerOf(one)} acknowledged the incident at ${clock.at(one.at_ms)}${then}.`
    })
  const asksForIt = (alert: SentAlert) => isOut(alert) && !isNotice(alert) && alert.kind !== 'past'
  const isAsked = !is_past && (alerts.some(asksForIt) || team_alerted_ms !== null)
  if (!isAsked || acknowledged.some(({ side }) => side !== 'operator')) return sentences
  const nobody = acknowledged.length > 0 ? 'Nobody else' : 'Nobody'
  return [
    ...sentences,
    `${nobody} ${ending === null ? 'has acknowledged the incident yet' : 'acknowledged the incident'}.`,
  ]
}
