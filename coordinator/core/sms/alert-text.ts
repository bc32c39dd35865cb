import { briefCauseText, causeText } from '../incidents/cause-text.ts'
import { delayText } from '../incidents/delay.ts'
import type { Alert, Monitors, SummaryAlert } from '../notifications/alert.ts'
import { fullNameOf, headlineOf, unreachedSubject } from '../notifications/summary.ts'
import { releasedCauseFacts, releasedSms } from '../text/released-wording.ts'
import { hasKeyword, wordingOf } from '../warnings/alerts.ts'
import { andMore } from '../warnings/summary.ts'
import { causeOf, codeOf, codeToAcknowledge, compose, nameOf, type Piece, type SmsText } from './fit-text.ts'
import { tidy } from './room.ts'
import { selfAlertText, selfRecoveryText } from './self-alert-text.ts'
import { allOrNothing, listed } from './system-text.ts'
import { monthlyTestSmsText, testSmsText } from './test-sms.ts'
import {
  closedText,
  downText,
  massOutageOverText,
  massOutageText,
  maybeDownText,
  monitoringOutageOverText,
  monitoringOutageText,
  notWatchedText,
  pastText,
  resolvedText,
  stillOpenText,
  unconfirmedResolvedText,
  unconfirmedText,
} from './text.ts'

const named = (monitor_name: string) => nameOf({ monitor_name })

export const smsText = (alert: Alert, linkRoom = 0): string => composeSms(alert, linkRoom).text

/** `linkRoom`: how much to leave free if the alert has a link. */
export function composeSms(given: Alert, linkRoom = 0): SmsText {
  const alert = 'monitor_name' in given ? { ...given, monitor_name: fullNameOf(given) } : given
  if (hasKeyword(alert)) return compose(wordingOf(alert).sms)
  switch (alert.type) {
    case 'summary':
      return summaryText(alert, linkRoom)
    case 'unreached': {
      const cause = alert.incidents[0]?.reason ?? ''
      return compose(['NOT REACHED ', named(unreachedSubject(alert)), ': ', causeOf({ cause })])
    }
    case 'unreached_over':
      return compose(['NOT REACHED OVER: no alert is waiting for somebody any more'])
    // A diagnosis is never sent by SMS.
    case 'diagnosis':
    case 'down':
      return downText(alert, linkRoom)
    case 'maybe_down':
      return maybeDownText(alert, linkRoom)
    case 'unconfirmed':
      return unconfirmedText(alert, linkRoom)
    case 'not_watched':
      return notWatchedText(alert)
    case 'acknowledged':
    case 'reminder':
      return stillOpenText(alert)
    case 'resolved':
      return resolvedText(alert)
    case 'confirmed_ok':
      return unconfirmedResolvedText(alert)
    case 'closed':
      return closedText(alert, alert.by)
    case 'past':
      return pastText(alert)
    case 'fleet':
      return massOutageText(alert, alert.until_ms, alert.code, linkRoom)
    case 'fleet_over':
      return massOutageOverText(alert)
    case 'blind':
      return monitoringOutageText(alert.unjudged, alert.code, linkRoom)
    case 'blind_over':
      return monitoringOutageOverText(alert)
    case 'warning':
    case 'warning_cleared': {
      const word = alert.type === 'warning' ? 'WARNING ' : 'CLEARED '
      return compose([word, nameOf(alert), `${andMore(alert)}: `, causeOf({ cause: alert.text })])
    }
    case 'fault':
      // What is wrong and what that costs are worth more than the end of a long name.
      return compose([
        'MAILSCOUT FAULT ',
        named(alert.name),
        ': ',
        { ...causeOf({ cause: alert.text }), keeps: [24, 80] },
      ])
    case 'fault_over':
      return compose(['MAILSCOUT FAULT OVER ', named(alert.name)])
    case 'self_down':
      return selfAlertText(alert.host, alert.problem, alert.since_ms)
    case 'self_up':
      return selfRecoveryText(alert.host, alert.since_ms, alert.until_ms)
    case 'text':
      return releasedSms(alert.text)
    case 'test':
      return compose([alert.is_monthly ? monthlyTestSmsText : testSmsText])
  }
}

function summaryText(alert: SummaryAlert, linkRoom: number): SmsText {
  const { word, subject } = headlineOf(alert)
  const { of, place, named: own, still_down, up, closed, reason, delay } = alert
  const [main, ...rest] = [own, still_down, up, closed].filter(({ count }) => count > 0)
  const beside = (list: Monitors, how: string): Piece[] =>
    rest.includes(list) ? [listed(`; ${list.text} ${how}`, `; ${list.count} more ${how}`)] : []
  const text = [
    ...[`${word} `, named(subject), ': ', causeOf({ cause: main?.text ?? '' })],
    ...[
      ...beside(still_down, 'still down'),
      ...beside(up, delay?.state === 'ongoing' ? 'up but slow' : 'up'),
      ...beside(closed, 'closed'),
    ],
  ]
  if (own.count + still_down.count === 0)
    return compose([...text, allOrNothing(delay ? `. ${delayText(delay)}` : '')])
  const facts = alert.reason_facts ?? releasedCauseFacts(reason)
  const brief = briefCauseText(facts)
  const why: Piece =
    brief === undefined
      ? allOrNothing(`. Cause: ${causeText(facts, place)}`)
      : { text: tidy(`. Cause: ${reason}`), brief: tidy(`. ${brief}`), keeps: [24, 60] }
  const cause = of === 'resolved' ? [] : [why]
  const code = of === 'down' || of === 'maybe_down' ? codeToAcknowledge(alert) : codeOf(alert)
  return compose([...text, ...cause, code], linkRoom)
}
