/** Any alert as an SMS. */
import type { Alert } from '../alerts/alert.ts'
import { fullNameOf, subjectOf, wordOf } from '../alerts/summary.ts'
import { smsExceededText } from './allowance.ts'
import { causeOf, codeOf, compose, nameOf } from './fit-text.ts'
import { selfAlertText, selfRecoveryText } from './self-alert-text.ts'
import { testSmsText } from './test-sms.ts'
import {
  blindOverText,
  blindText,
  closedText,
  downText,
  fleetText,
  maybeDownText,
  notWatchedText,
  pastText,
  resolvedText,
  stillOpenText,
  unconfirmedResolvedText,
  unconfirmedText,
} from './text.ts'

const named = (monitor_name: string) => nameOf({ monitor_name })

/** `linkRoom`: how much to leave free if the alert has a link. */
export function smsText(given: Alert, linkRoom = 0): string {
  const alert = 'monitor_name' in given ? { ...given, monitor_name: fullNameOf(given) } : given
  switch (alert.type) {
    case 'summary': {
      const head = [`${wordOf(alert)} ${subjectOf(alert)}`, ': ', causeOf({ cause: alert.names.join(', ') })]
      return alert.of === 'resolved' ? compose(head) : compose([...head, codeOf(alert)], linkRoom)
    }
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
      return fleetText(alert, alert.until_ms, alert.code, linkRoom)
    case 'blind':
      return blindText(alert.unjudged, alert.code, linkRoom)
    case 'blind_over':
      return blindOverText(alert)
    case 'sms_exceeded':
      return smsExceededText(alert)
    case 'warning':
    case 'warning_cleared': {
      const word = alert.type === 'warning' ? 'WARNING ' : 'CLEARED '
      return compose([word, nameOf(alert), ': ', causeOf({ cause: alert.text })])
    }
    case 'destination_disabled': {
      const why = causeOf({ cause: alert.reason })
      return compose([`DISABLED ${alert.channel} of `, named(alert.owner), ' gets no more alerts: ', why])
    }
    case 'probe_rejected': {
      const advice = `: ${alert.rejected_by} domains reject its mail. Check blocklists, reverse DNS and SPF`
      return compose(['PROBE REJECTED ', named(alert.name), advice])
    }
    case 'probe_listed':
      return compose(['PROBE LISTED ', named(alert.name), ': ', causeOf({ cause: alert.listings })])
    case 'self_down':
      return selfAlertText(alert.host, alert.problem, alert.since_ms)
    case 'self_up':
      return selfRecoveryText(alert.host, alert.since_ms, alert.until_ms)
    case 'test':
      return testSmsText
  }
}
