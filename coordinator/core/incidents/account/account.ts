/**
 * An incident in a few plain sentences that can be forwarded to a customer. The dashboard, the API, the page
 * behind an alert's link and the recovery e-mail all show this.
 */
import { longestSpan, outageBounds } from '../../history/outage.ts'
import { tidy } from '../../text/tidy.ts'
import { acknowledgementSentences, alertSentences } from './alerts-text.ts'
import { clockFor } from './clock.ts'
import { causeSentences, circumstanceSentences, locationSentences } from './evidence-text.ts'
import type { AccountFacts } from './facts.ts'
import { outageSentences } from './outage-text.ts'

/** Each part is one or more sentences, or empty. */
export type Account = Record<'title' | 'outage' | 'cause' | 'evidence' | 'alerts' | 'acknowledgement', string>

/** A name or a server's response may have line breaks or control characters. */
const joined = (sentences: readonly string[]): string => tidy(sentences.join(' '))

export function writeAccount(facts: AccountFacts, timeZone: string): Account {
  const { kind, times } = facts
  const clock = clockFor(
    kind === 'down' ? longestSpan(outageBounds(times)).start_ms : times.since_ms,
    timeZone,
  )
  return {
    title: tidy(`Incident ${facts.code}: ${facts.monitor_name}`),
    outage: joined(outageSentences(facts, clock)),
    cause: joined(causeSentences(facts)),
    evidence: joined([...locationSentences(facts), ...circumstanceSentences(facts)]),
    alerts: joined(alertSentences(facts, clock)),
    acknowledgement: joined(acknowledgementSentences(facts, clock)),
  }
}

export const paragraphsOf = ({ outage, cause, evidence, alerts, acknowledgement }: Account): string[] =>
  [outage, `${cause} ${evidence}`, `${alerts} ${acknowledgement}`].map((text) => text.trim()).filter(Boolean)

export const accountText = (account: Account): string =>
  [account.title, ...paragraphsOf(account)].join('\n\n')
