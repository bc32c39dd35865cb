/** Words what a reporter has seen. */

import { several } from '../text/numbers.ts'
import type { OfReporter, Problem } from './reporter-explanation.ts'
import { lacksAddress, vanishedText } from './unknown-address.ts'

export function reporterText(finding: OfReporter): string {
  const why = reasonOf(finding)
  if (lacksAddress(finding)) return vanishedText(`: ${why} (${finding.host})`)
  return why ? `${events[finding.code](finding)}: ${why}` : events[finding.code](finding)
}

const mail = ({ is_outgoing }: OfReporter): string => (is_outgoing ? 'outgoing mail' : 'incoming mail')
const count = ({ queued }: OfReporter): string => (queued ? ` (${several(queued, 'message')})` : '')
/** Where incoming mail could not be delivered, if it got as far as that. */
function destination({ next, is_outgoing, for_mailbox }: OfReporter): string | undefined {
  if (is_outgoing || (next !== 'mailbox' && next !== 'command')) return undefined
  return next === 'mailbox' || for_mailbox ? 'the mailbox' : 'the responder'
}
const stuckWhere = (facts: OfReporter): string =>
  destination(facts) ? `stuck before ${destination(facts)}` : 'stuck in the queue'
const stuck = (facts: OfReporter) => `${mail(facts)} is ${stuckWhere(facts)} on ${facts.host}${count(facts)}`
const bounces = (facts: OfReporter) => (destination(facts) ? `bounces at ${destination(facts)}` : 'bounces')
export const refusal = ({ code, response }: OfReporter) =>
  code === 'refused' || /^(4\d\d|temporarily)\b/.test(response ?? '') ? 'deferred' : 'rejected'
const refused = (facts: OfReporter) => `${mail(facts)} is ${refusal(facts)} by ${facts.host}`

const events: Record<OfReporter['code'], (facts: OfReporter) => string> = {
  queued: stuck,
  deferred: stuck,
  held: (facts) => `${mail(facts)} is on hold on ${facts.host}${count(facts)}`,
  discarded: (facts) => `${mail(facts)} is discarded on ${facts.host}`,
  redirected: (facts) => `${mail(facts)} is redirected to another address on ${facts.host}`,
  rejected: refused,
  refused,
  bounced: (facts) =>
    facts.is_outgoing
      ? `outgoing mail from ${facts.host} bounces`
      : `incoming mail ${bounces(facts)} on ${facts.host}`,
  sent,
  stopped: ({ host, system }) =>
    `incoming mail cannot reach ${host}: ${system === 'exim' ? 'Exim' : 'Postfix'} is not running`,
  responder_ignored: ({ host }) => `incoming mail reaches ${host}, but the responder ignores it`,
  responder_failed: ({ host }) => `outgoing mail: the responder on ${host} cannot reply`,
  reply_missing: ({ host }) =>
    `outgoing mail: the responder on ${host} replied, but the reply did not arrive`,
}

function sent(facts: OfReporter): string {
  const { host, next, next_name, is_outgoing } = facts
  if (next === 'filter')
    return `${mail(facts)} on ${host} is lost in the filter${next_name ? ` ${next_name}` : ''}`
  if (next === 'server' || next === null)
    return `${mail(facts)} left ${host}${next_name ? ` for ${next_name}` : ''}, but did not arrive`
  if (is_outgoing) return `outgoing mail is delivered on ${host} itself instead of being sent`
  const end = facts.for_mailbox
    ? 'not to the monitored folder'
    : next === 'command'
      ? 'the responder did not reply'
      : 'the responder did not get it'
  return `incoming mail is delivered to a ${next} on ${host}, but ${end}`
}

/** Exim names the host that it could not reach apart from the reason. */
function hostBefore(response: string, { code, next, next_name }: OfReporter): string {
  const [host = ''] = next_name?.split('[') ?? []
  return next === 'server' && code !== 'sent' && !response.includes(host) ? `${host}: ` : ''
}

export const ignoreReasonOf = ({ code, response }: OfReporter): string | undefined =>
  code === 'responder_ignored' && response && Object.hasOwn(ignoreReasons, response)
    ? ignoreReasons[response]
    : undefined

export function responseOf(finding: OfReporter): string | undefined {
  const { code, response, next } = finding
  // Only another server's acceptance helps to follow the message further.
  if (!response || (code === 'sent' && next !== 'server')) return undefined
  return hostBefore(response, finding) + plainResponse(response)
}

function reasonOf(finding: OfReporter): string | undefined {
  const { problem } = finding
  const said = ignoreReasonOf(finding) ?? responseOf(finding)
  if (problem === undefined) return said
  return said === undefined ? problemText(problem) : `${problemText(problem)} (${said})`
}

const problemText = (problem: Problem): string =>
  problem.part === 'spool_full' ? 'its disk is full' : plainResponse(problem.text)

const ignoreReasons: Record<string, string> = {
  not_genuine: 'the message is not signed by its root key',
  other_recipient: 'the recipient is not one of its test addresses',
  return_domain_not_pinned: "the probe's domain is not one of its return domains",
  no_token: 'the message has lost its token on the way',
  null_sender: 'the message has lost its sender on the way',
  auto_replied: 'the message is marked as an automatic reply',
  report: 'the message is wrapped in a delivery report',
  too_many_hops: 'the message has passed too many servers, as in a mail loop',
  own_answer: 'it takes the message for its own reply',
  over_budget: 'it has reached its limit of replies for this hour',
}

/** What Postfix and Exim put around the words that matter. */
const wrappers: readonly [RegExp, string][] = [
  [/^(warning|delivery temporarily suspended|discard|hold): /i, ''],
  [/^temporary failure\. Command output: (\w+: fatal: (pipe_command: )?)?/, ''],
  [/^retry time not reached for any host[^:]*: /, ''],
  // The reporter has removed an address here.
  [/<\.\.\.>:? /g, ''],
  [/\b([\d.]{7,15})\[\1\]/g, '$1'],
  [/^connect to (\S+?)\[[\d.:a-f]+\](:\d+)/i, 'connect to $1$2'],
  [/^connect to (.+): Connection refused$/i, '$1 refuses connections'],
  [/^host (\S+?) ?\[[^\]]*\] said: /i, '$1 said: '],
  [/ \(in reply to [^)]*\)$/i, ''],
]

export const plainResponse = (response: string): string =>
  wrappers.reduce((text, [pattern, plain]) => text.replace(pattern, plain), response)
