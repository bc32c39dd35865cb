/** The words of the escalation ladder, which the dashboard and the page behind an alert's link share. */
import type { AlertStatus, Ladder, LadderKind, LadderState, Rung } from '../alerting/ladder.ts'
import { several } from './numbers.ts'

export const ownerTitles: Record<Ladder['owner'], string> = {
  team: "The team's escalation",
  customer: "The customer's escalation",
}

export const statusWords: Record<AlertStatus, string> = {
  planned: 'Planned',
  sending: 'Being sent',
  retrying: 'Not sent yet, retrying',
  sent: 'Sent',
  delivered: 'Delivered',
  unanswered: 'Not answered',
  failed: 'Failed',
  cancelled: 'Canceled',
}

const kindTitles: Record<Exclude<LadderKind, 'down'>, string> = {
  unconfirmed: 'Status unknown',
  reminder: 'Reminder',
  past: 'After the outage',
}

export const rungTitle = ({ kind, step, round }: Pick<Rung, 'kind' | 'step' | 'round'>): string =>
  kind === 'down' ? `Step ${step + 1}${round > 0 ? `, round ${round + 1}` : ''}` : kindTitles[kind]

const stateNotes: Record<LadderState, string | null> = {
  escalating: null,
  acknowledged: null,
  ended: null,
  maintenance: 'Alerts wait until the maintenance is over.',
  mass_outage: 'Alerts are held briefly, because many mail systems are failing at once.',
  unconfirmed: 'The steps wait, because the outage is not confirmed.',
  no_policy: 'There is no escalation policy, so nobody is next.',
}

type Outline = Pick<Ladder, 'state' | 'omitted_rounds' | 'continues' | 'is_approximate'> &
  Record<'taken' | 'upcoming', readonly unknown[]>

/** The sentences below the rungs. */
export const ladderNotes = (ladder: Outline): string[] =>
  [
    stateNotes[ladder.state],
    outlookOf(ladder),
    ladder.omitted_rounds > 0 ? `Not shown: ${several(ladder.omitted_rounds, 'round')} in between.` : null,
    ladder.is_approximate && ladder.upcoming.length > 0
      ? 'Many incidents are open and may share their alerts, so these times can shift.'
      : null,
  ].filter((note) => note !== null)

function outlookOf({ state, taken, upcoming, continues }: Outline): string | null {
  if (state === 'ended') return taken.length === 0 ? 'No alert is on record.' : null
  if (state === 'acknowledged') return 'The escalation has stopped.'
  if (upcoming.length > 0) return continues ? 'More alerts follow unless somebody acknowledges.' : null
  if (state !== 'escalating') return null
  return continues
    ? 'Nobody is due for now, but the escalation goes on.'
    : 'No step is left, so nobody is next.'
}
