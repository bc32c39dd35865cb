/** The short form of what a reporter has seen. */
import { type Brief, notesOf } from '../notifications/brief.ts'
import { several } from '../text/numbers.ts'
import type { OfReporter, Problem } from './reporter-explanation.ts'
import { ignoreReasonOf, plainResponse, refusal, responseOf } from './reporter-text.ts'
import { gistOf, isUnreachable, withGist } from './response-gist.ts'
import { lacksAddress, vanishedBrief } from './unknown-address.ts'

export function reporterBrief(finding: OfReporter): Brief {
  const { code, host, queued, problem, next, next_name } = finding
  const event = events[code](finding)
  const ignored = ignoreReasonOf(finding)
  if (ignored !== undefined) return { forms: [`${event}: ${ignored}`, event], host }
  const logged = problem && 'text' in problem ? problem.text : null
  const said = logged === null ? responseOf(finding) : plainResponse(logged)
  // A refused connection is reworded, so it is no quote.
  const isReworded = /Connection refused$/i.test(logged ?? finding.response ?? '')
  const quote = isReworded ? undefined : said
  if (lacksAddress(finding)) return { ...vanishedBrief, quote, host }
  const notes = notesOf(
    isReworded && said,
    code === 'sent' && next === 'server' && !!next_name && `Next hop: ${next_name.split('[')[0]}`,
    !!queued && `${several(queued, 'message')} queued`,
  )
  return {
    forms: [withGist(event, problem ? problems[problem.part] : reasonOf(finding))],
    quote,
    host,
    notes,
  }
}

const problems: Record<Problem['part'], string> = {
  spool_full: 'disk full',
  disk: 'disk problem',
  milter: 'milter failing',
  policy_service: 'policy service failing',
  table: 'lookup table failing',
  transport: 'transport failing',
  fatal: 'a service cannot start',
}

function reasonOf({ code, next, response, is_outgoing, for_mailbox }: OfReporter): string | undefined {
  if (code === 'sent') return undefined
  const gist = gistOf(response)
  if (code !== 'deferred' || !next || gist !== undefined) return gist
  const isDown = isUnreachable(response)
  if (next === 'server') return isDown ? 'next hop unreachable' : 'next hop defers'
  const last = next === 'mailbox' || for_mailbox || is_outgoing ? 'mailbox delivery' : 'responder'
  return `${next === 'filter' ? 'content filter' : last} ${isDown ? 'down' : 'failing'}`
}

const mail = ({ is_outgoing }: OfReporter): string => (is_outgoing ? 'outgoing mail' : 'mail')
const byFilter = ({ next }: OfReporter): string => (next === 'filter' ? ' by a filter' : '')
const stuck = ({ is_outgoing }: OfReporter): string => (is_outgoing ? 'outgoing mail stuck' : 'queue stuck')
const refused = (finding: OfReporter): string => `${mail(finding)} ${refusal(finding)}`

const events: Record<OfReporter['code'], (finding: OfReporter) => string> = {
  queued: stuck,
  deferred: stuck,
  held: (finding) => `${mail(finding)} put on hold${byFilter(finding)}`,
  discarded: (finding) => `${mail(finding)} discarded${byFilter(finding)}`,
  redirected: (finding) => `${mail(finding)} redirected elsewhere`,
  rejected: refused,
  refused,
  bounced: (finding) => `${mail(finding)} bounced`,
  sent,
  stopped: ({ system }) => `${system === 'exim' ? 'Exim' : 'Postfix'} is not running`,
  responder_ignored: () => 'responder ignores the test',
  responder_failed: () => 'responder cannot send its reply',
  reply_missing: () => 'reply sent, but never arrived',
}

function sent(finding: OfReporter): string {
  const { next, is_outgoing, for_mailbox } = finding
  if (next === 'filter') return `${mail(finding)} lost in content filter`
  if (next === 'server' || next === null) return `${mail(finding)} passed on, then lost`
  if (is_outgoing) return 'outgoing mail delivered locally'
  if (for_mailbox) return 'mail delivered, but not found'
  return next === 'command' ? 'mail delivered, responder silent' : 'mail bypasses the responder'
}
