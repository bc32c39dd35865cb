/** The SMS that answers a reply. None of these reads as an acknowledgement if a machine sends it back. */
import type { ReplyAnswerAlert } from '../alert.ts'
import { part, type SmsPart } from './compose.ts'
import type { SmsOutline } from './outline.ts'
import type { ReplyOutcome } from './reply.ts'

/** These follow the name of what the reply was about. */
const aboutName: Partial<Record<ReplyOutcome, string>> = {
  over: 'is no longer open',
  not_included: 'is escalated to other people',
}

function reasonOf({ outcome, code }: ReplyAnswerAlert): string {
  if (outcome === 'unknown_code') return `you got no alert with the code ${code}`
  if (outcome === 'which_alert') return 'without a code, it is not clear which alert you mean'
  if (outcome === 'in_dashboard') return 'a warning is acknowledged in the dashboard'
  if (outcome === 'no_contact') return 'this number no longer belongs to a contact'
  if (outcome === 'not_understood') return 'your reply was not understood'
  return 'that message needs no answer'
}

export function answerOutline(alert: ReplyAnswerAlert): SmsOutline {
  const { outcome, about, code, is_drill } = alert
  const test = is_drill ? 'TEST ' : ''
  const named = { name: about?.name ?? 'the alert', domain: about?.domain }
  if (outcome === 'acknowledged') {
    const more = about && about.others > 0 ? ` and ${about.others} more` : ''
    const parts = [...(code ? [part('fixed', `. Code ${code}`)] : []), ...waitingParts(alert, 'Still open')]
    return { keyword: `${test}ACKNOWLEDGED`, named, more, parts }
  }
  const stillOpen = waitingParts(alert, 'Still open')
  if (outcome === 'already_acknowledged')
    return { keyword: `${test}ALREADY ACKNOWLEDGED`, named, parts: stillOpen }
  const keyword = `${test}NOTHING ACKNOWLEDGED:` as const
  const state = aboutName[outcome]
  if (state !== undefined) return { keyword, named, more: ` ${state}`, parts: stillOpen }
  // It never says that nothing is open, because an alert may be queued or have come by another channel.
  const needsHint = alert.waiting.length === 0 && outcome !== 'in_dashboard' && outcome !== 'no_contact'
  const next = needsHint
    ? [part('fixed', '. To acknowledge an alert, send its code')]
    : waitingParts(alert, 'Open')
  return { keyword, parts: [part('fixed', ` ${reasonOf(alert)}`), ...next] }
}

/** `. Open: Mail. Send ACK K7QX`, or `. Open: K7QX, 5M2P (test). Send ACK and a code`. */
function waitingParts({ waiting, waiting_count, is_drill }: ReplyAnswerAlert, usual: string): SmsPart[] {
  const [first] = waiting
  if (first === undefined) return []
  const label = is_drill && !first.is_drill ? 'Open, and not a test' : usual
  if (waiting_count === 1) {
    const send = `Send ACK ${first.code}`
    const kind = first.is_drill ? 'a test' : 'an alert'
    const named = `${first.name}${first.is_drill ? ' (test)' : ''}`
    return [part('cause', `. ${label}: ${named}. ${send}`, `. ${label}: ${kind}. ${send}`)]
  }
  const codes = waiting.map(({ code, is_drill }) => (is_drill ? `${code} (test)` : code))
  const listOf = (count: number) =>
    codes.slice(0, count).join(', ') + (waiting_count > count ? ` and ${waiting_count - count} more` : '')
  const forms = codes.map((_, index) => `. ${label}: ${listOf(codes.length - index)}. Send ACK and a code`)
  return [part('cause', ...forms)]
}
