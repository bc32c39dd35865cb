/** An alert as an SMS, and as a short title in the same words. */

import { tidy } from '../../text/tidy.ts'
import { hasKeyword, wordingOf } from '../../warnings/alerts.ts'
import { andMore } from '../../warnings/summary.ts'
import { absenceOutline } from '../absence-text.ts'
import type { Alert, DrillAlert, FaultAlert, UnreachedAlert, WarningAlert } from '../alert.ts'
import { type Brief, briefly, shortestOf } from '../brief.ts'
import { type Keyword, warningKeywords } from '../keywords.ts'
import { answerOutline } from './answer-text.ts'
import { chooseWordings, type LinkRoom, part, type SmsText } from './compose.ts'
import { incidentOutline } from './incident-text.ts'
import { installationOutline } from './installation-text.ts'
import { impliedDomainOf, type Named, namesOf, wholeNameOf } from './names.ts'
import {
  causeParts,
  codeOf,
  codeToAcknowledge,
  escalationOf,
  namedOf,
  type SmsOutline,
  sentenceBrief,
} from './outline.ts'
import { beginningsOf } from './quote.ts'
import { selfOutline } from './self-alert-text.ts'
import { remnantsOf } from './short-name.ts'
import { summaryOutline } from './summary-text.ts'
import { monthlyTestSmsText, testSmsText } from './test-sms.ts'

export const smsText = (alert: Alert, linkRoom = 0): string => composeSms(alert, linkRoom).text

/**
 * Words an alert as an SMS. `linkRoom`: how much to leave free for a link. `isRepeat`: it may have been
 * delivered before. A duplicate is better than a lost alert.
 */
export function composeSms(alert: Alert, linkRoom: LinkRoom = 0, isRepeat = false): SmsText {
  const { keyword, before = '', named, more = '', parts } = outlineOf(alert)
  // The first word must tell a drill from an outage.
  const isDrill = alert.type === 'drill' || (alert.type === 'reply_answer' && alert.is_drill)
  const repeated = isDrill ? `${keyword} (repeat)` : `(repeat) ${keyword}`
  const start = isRepeat ? repeated : keyword
  if (named === undefined) return chooseWordings([part('fixed', start), ...parts], linkRoom)
  const head = [
    part('fixed', `${start} ${before}`),
    part('name', ...namesOf(named)),
    part('extra', impliedDomainOf(named)),
    part('fixed', more),
  ]
  return chooseWordings([...head, ...parts], linkRoom, () => remnantsOf(wholeNameOf(named)))
}

/**
 * `DOWN: Mail (acme.example)` and `queue stuck, content filter down`, for a call or a push message. Null if
 * the message's own title says it all.
 */
export function shortTitleOf(alert: Alert): { title: string; why: string | null } | null {
  const { keyword, before = '', named, more = '', why } = outlineOf(alert)
  if (named === undefined || hasKeyword(alert)) return null
  return {
    title: tidy(`${keyword}: ${before}${wholeNameOf(named)}${more}`),
    why: why ? shortestOf(why) : null,
  }
}

function outlineOf(alert: Alert): SmsOutline {
  if (hasKeyword(alert)) {
    const { before, name, brief, code } = wordingOf(alert).sms
    return {
      keyword: warningKeywords[alert.type],
      before,
      named: { name },
      parts: [...causeParts(brief), ...(code ? [codeOf({ code })] : [])],
    }
  }
  switch (alert.type) {
    case 'summary':
      return summaryOutline(alert)
    case 'warning':
    case 'warning_cleared':
      return warningOutline(alert)
    case 'fault':
      return faultOutline(alert)
    case 'fault_over':
      return faultOverOutline(alert)
    case 'unreached':
      return unreachedOutline(alert)
    case 'unreached_over':
      return {
        keyword: 'NOT REACHED OVER',
        parts: [part('fixed', ': no alert is waiting for somebody any more')],
      }
    case 'fleet':
    case 'fleet_over':
    case 'blind':
    case 'blind_over':
      return installationOutline(alert)
    case 'self_down':
    case 'self_up':
      return selfOutline(alert)
    case 'absence':
      return absenceOutline(alert)
    case 'drill':
      return drillOutline(alert)
    case 'reply_answer':
      return answerOutline(alert)
    case 'text': {
      // It has the recipient's names, and was written to fit.
      const { text, code } = alert
      const words = part('name', text, ...beginningsOf(text))
      return { keyword: '', parts: code === undefined ? [words] : [words, codeOf({ code })] }
    }
    case 'test':
      return { keyword: '', parts: [part('fixed', alert.is_monthly ? monthlyTestSmsText : testSmsText)] }
    default:
      return incidentOutline(alert)
  }
}

const explained = (
  keyword: Keyword,
  named: Named,
  { brief, text }: { brief?: Brief | undefined; text: string },
): SmsOutline => ({ keyword, named, why: brief, parts: causeParts(brief ?? sentenceBrief(text)) })

function faultOutline(alert: FaultAlert): SmsOutline {
  const { name, brief, code, fault_kind } = alert
  const outline = explained('MAILSCOUT FAULT', { name }, alert)
  // The name of a shared fault is the subject of its sentence.
  const cause = fault_kind === 'shared_cause' && brief ? causeParts(brief, ' ') : outline.parts
  return { ...outline, parts: code === undefined ? cause : [...cause, codeToAcknowledge({ code })] }
}

const faultOverOutline = ({ name, was, code }: FaultAlert): SmsOutline => ({
  keyword: 'MAILSCOUT FAULT OVER',
  named: { name },
  parts: was ? [...causeParts(was, '. Was: '), ...(code ? [codeOf({ code })] : [])] : [],
})

function warningOutline(alert: WarningAlert): SmsOutline {
  const outline = explained(alert.type === 'warning' ? 'WARNING' : 'CLEARED', namedOf(alert), alert)
  // A warning has no code.
  const toStop = part('escalation', '. Acknowledge it in the dashboard', '. Ack in dashboard')
  const escalation = alert.type === 'warning' && alert.escalates ? [escalationOf(alert), toStop] : []
  return { ...outline, more: andMore(alert), parts: [...outline.parts, ...escalation] }
}

/** It does not say that all is well, because a real outage may have begun. */
function drillOutline(alert: DrillAlert): SmsOutline {
  const why = briefly('this is only a drill', 'only a drill')
  const parts = [...causeParts(why), escalationOf(alert), codeToAcknowledge(alert)]
  return { keyword: 'TEST', before: 'alert for ', named: { name: alert.name }, why, parts }
}

function unreachedOutline({ count, incidents: [first] }: UnreachedAlert): SmsOutline {
  const { name = '', domain, brief, reason = '' } = first ?? {}
  const more = count > 1 ? ` and ${count - 1} more` : ''
  return { ...explained('NOT REACHED', { name, domain }, { brief: brief ?? undefined, text: reason }), more }
}
