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

/** For each person the alert that is best known to have arrived, in the order in which they were due. */
const bestOfEach = (alerts: readonly SentAlert[]): SentAlert[] =>
  [...Map.groupBy(alerts, ({ person_id }) => person_id).values()]
    .flatMap((theirs) =>
      theirs
        .toSorted((a, b) => ranks.indexOf(statusOf(a)) - ranks.indexOf(statusOf(b)) || timeOf(a) - timeOf(b))
        .slice(0, 1),
    )
    .toSorted((a, b) => a.due_ms - b.due_ms || timeOf(a) - timeOf(b))

function nameOf({ name, side }: SentAlert): string {
  if (side === 'operator') return 'the operator'
  if (name === null) return side === 'team' ? 'a former contact of the team' : 'a former contact'
  return side === 'team' ? `${name} of the operator’s team` : name
}

function alertSentence(alert: SentAlert, { opened_ms }: AccountFacts, clock: Clock): string {
  const { channel, delivery, due_ms, accepted_ms, delivered_ms } = alert
  const name = nameOf(alert)
  const by = `by ${channelNames[channel]}`
  const status = statusOf(alert)
  if (status === 'cancelled') return `The alert to ${name} was canceled before it could be sent.`
  if (status === 'sending') return `The alert to ${name} ${by} has not been sent yet.`
  if (status === 'missed' || accepted_ms === null)
    return delivery === 'unanswered'
      ? `The call to ${name} at ${clock.at(timeOf(alert))} was not answered.`
      : `The alert ${by} did not reach ${name}.`
  const waitedMs = timeOf(alert) - due_ms
  const late = waitedMs < lateMs ? '' : `, ${formatDuration(waitedMs)} after it was due`
  const when = clock.at(timeOf(alert)) + late
  // An alert about a flapping monitor stands for its later outages.
  if (accepted_ms < opened_ms - lateMs)
    return `An earlier alert, sent to ${name} ${by} at ${clock.at(accepted_ms)}, covered this outage too.`
  if (status === 'delivered' && delivered_ms !== null) return `The alert reached ${name} ${by} at ${when}.`
  const receipt =
    status === 'delivered' ? ', and was delivered' : delivery === 'missing' ? ', but no receipt came' : ''
  return `The alert was sent to ${name} ${by} at ${when}${receipt}.`
}

/** `whenSent` is for an alert that went out all the same. */
const holdTexts: Record<Hold, { reason: string; whenSent?: string }> = {
  page_suppressed_by_maintenance: {
    reason: 'the monitor was in maintenance',
    whenSent: 'Alerts were held back during maintenance.',
  },
  page_held_by_fleet_guard: {
    reason: 'alerts were held while many mail systems failed at once',
    whenSent: 'Alerts were held briefly, because many mail systems failed at once.',
  },
  page_suppressed_by_flapping: { reason: 'the alert about an earlier outage still applied' },
  no_policy: { reason: 'the monitor has no escalation policy' },
  nobody_to_page: { reason: 'no contact could be reached' },
}

export function alertSentences(facts: AccountFacts, clock: Clock): string[] {
  const { holds, team_alerted_ms, ending } = facts
  const people = bestOfEach(facts.alerts)
  // A step that was canceled because somebody had answered is no news.
  const told = people.some(isOut) ? people.filter((alert) => statusOf(alert) !== 'cancelled') : people
  const team =
    team_alerted_ms === null ? [] : [`The operator’s team was alerted at ${clock.at(team_alerted_ms)}.`]
  if (told.length + team.length === 0) {
    const [hold] = holds
    const nobody = facts.kind === 'unconfirmed' ? 'No contact' : 'Nobody'
    const because = hold === undefined ? '' : `, because ${holdTexts[hold].reason}`
    return [`${nobody} ${ending === null ? 'has been' : 'was'} alerted${because}.`]
  }
  const rest = told.slice(peopleMax)
  const out = rest.filter(isOut).length
  return [
    ...holds.flatMap((hold) => holdTexts[hold].whenSent ?? []),
    ...team,
    ...told.slice(0, peopleMax).map((alert) => alertSentence(alert, facts, clock)),
    ...(out === 0 ? [] : [`It was also sent to ${several(out, 'more contact')}.`]),
    ...(out === rest.length ? [] : [`It did not go out to ${several(rest.length - out, 'more contact')}.`]),
  ]
}

function acknowledgerOf({ side, by }: Acknowledged): string {
  if (side === 'team') return by === null ? 'The operator’s team' : `${by} of the operator’s team`
  if (by === null) return 'Somebody with access to the dashboard'
  return by === 'operator' ? 'The operator' : by
}

export function acknowledgementSentences(facts: AccountFacts, clock: Clock): string[] {
  const { acknowledged, alerts, team_alerted_ms, ending, is_past } = facts
  if (acknowledged.length > 0)
    return acknowledged
      .toSorted((a, b) => a.at_ms - b.at_ms)
      .map((one) => `${acknowledgerOf(one)} acknowledged the incident at ${clock.at(one.at_ms)}.`)
  if (is_past || !(alerts.some(isOut) || team_alerted_ms !== null)) return []
  return [ending === null ? 'Nobody has acknowledged the incident yet.' : 'Nobody acknowledged the incident.']
}
