/** What to try next, and the command that finds the test message in the mail log. */

import { shellWord } from '../../../common/host/shell.ts'
import type { CauseFacts } from './cause-facts.ts'
import type { Diagnosis } from './diagnose.ts'
import type { OfReporter, Problem } from './reporter-explanation.ts'
import type { PathStep } from './steps.ts'
import { lacksAddress } from './unknown-address.ts'

export function adviceOf({ suspects, address, is_forward }: Diagnosis, facts: CauseFacts): string {
  const { finding } = facts
  const [step] = suspects
  if (facts.reason_code === 'sender_refused' || facts.reason_code === 'refusal_unclear')
    return "Find this response in the forwarding server's log, which shows who gave it."
  if (facts.code === 'search_unfinished')
    return 'Check that the mailbox and its spam folders can be opened, and empty them if they are flooded.'
  if (step === undefined) return 'The problem may be on the side of the probes. Check their health first.'
  const isUnknown =
    finding?.source === 'reporter'
      ? lacksAddress(finding)
      : (finding?.source === 'mx' ? finding.answer : facts).code === 'unknown_address'
  if (is_forward && isUnknown)
    return 'Create the test address and its forward again. Check other addresses too.'
  const { response } = finding?.source === 'reporter' ? finding : facts
  if (step === 'responder' && nodeKilled.test(response ?? '')) return replaceResponder
  if (finding?.source === 'reporter') return reporterAdvice(finding, step)
  if (facts.preferred !== undefined)
    return `Start with the preferred MX, ${facts.preferred.host}. Then flush the queue on ${facts.host}.`
  if (finding?.source === 'monitor')
    return finding.failure
      ? `Start with the ${finding.name} check, which shows a likely cause.`
      : "Other mail arrives, so start with the responder and the server's outgoing queue."
  if (step === 'submission' && facts.code === 'nothing')
    return `${adviceByStep.submission} A sending service may have put the probe on its suppression list.`
  if (suspects.length === 1)
    return adviceByCode[finding?.source === 'mx' ? finding.answer.code : facts.code] ?? adviceByStep[step]
  if (is_forward && facts.reason_code === 'only_quote')
    return 'The forward writes a new message that looks like a reply. Use a redirect or an alias instead.'
  if (is_forward && (facts.code === 'nothing' || facts.code === 'relayed'))
    return (
      'Check that the forwarding rule still exists and that no spam filter keeps the message from it. Then ' +
      'look at the queue. Microsoft 365 may block a forward without a bounce.'
    )
  if (address !== undefined && step === 'relay')
    return "Search the server's mail log for the test address. If it is not there, check the relay's log."
  return "Search the server's mail log for the test message, and look at the queue."
}

const findRule = "Find the reason for this response in the server's log."

/**
 * What the mail server quotes from a released responder's wrapper, which has no code for it, or says itself
 * of SIGSYS. The doctor runs outside the server's systemd unit, and would find nothing.
 */
const nodeKilled = /does not run the program|bad system call|died with (signal 31|status 159)\b/i

const replaceResponder =
  "The mail server cannot run the responder's Node.js; Debian 13's Postfix kills it. Follow the " +
  'installation steps again, which add a version that needs no Node.js. Then flush the queue.'

const restoreAddress =
  'Create the test address again, or install the responder again. Check other addresses too.'

const adviceByCode: Partial<Record<CauseFacts['code'], string>> = {
  no_connection: 'Check that the service is running, and that no firewall blocks it.',
  no_tls: "Check the server's certificate and TLS settings.",
  no_login: "Check the account's password, and the server's authentication service.",
  unknown_address: restoreAddress,
  refused: findRule,
  deferred: findRule,
  refuses_all: findRule,
  forward_blocked:
    'In Microsoft Defender, add an outbound anti-spam policy for the test mailbox, with "Automatic ' +
    'forwarding rules" set to On. Remote domains and mail flow rules can block forwards too.',
  forward_bounced:
    "Fix what the response names, at the server's provider or smart host. A forward keeps the probe's From " +
    'address, so use a responder if only verified senders are allowed.',
  over_limit: 'Empty the mailbox, or raise the limit.',
}

const adviceByStep: Record<PathStep, string> = {
  relay: "Check the relay's log.",
  dns: "Check the domain's MX and address records, and its name servers.",
  mx: 'Check that the mail server is running, and read its log.',
  queue: "Look at the server's queue and its content filters.",
  mailbox: 'Check that the mailbox exists and has room, and that the delivery agent is running.',
  responder: 'Run mailscout-responder doctor on the server, or install the responder again.',
  reply: "Look at the server's outgoing queue.",
  forward: "Check the forwarding rule, and look at the server's outgoing queue.",
  imap: "Check the IMAP server's log.",
  pop3: "Check the POP3 server's log.",
  submission: "Check the submission service and the server's outgoing queue.",
}

/** Postfix stores the filter with each queued message, so a flush would still try it. */
const bypassFilter = ' If you remove the filter instead, run postsuper -r ALL.'

function reporterAdvice(finding: OfReporter, step: PathStep): string {
  const { code, problem, host, next, system } = finding
  const flush = `then flush the queue with ${system === 'exim' ? 'exim -qff' : 'postqueue -f'}.`
  if (problem?.part === 'spool_full' || problem?.part === 'disk') return `Free up disk space on ${host}.`
  if (problem?.part === 'fatal')
    return `Fix the error that the mail server on ${host} logs${step === 'mx' ? '.' : `, ${flush}`}`
  if (problem !== undefined) return `Start or repair the ${partNames[problem.part]} on ${host}.`
  if (code === 'responder_failed')
    return `Check that ${host} takes the responder's mail. mailscout-responder doctor tests that.`
  if (code === 'responder_ignored') return ignoredAdvice(finding.response ?? '')
  if (lacksAddress(finding)) return restoreAddress
  if (code === 'stopped') return `Start the mail server on ${host}.`
  if (code === 'held')
    return system === 'exim'
      ? 'Fix what made Exim freeze the mail, then thaw it with exim -Mt.'
      : 'Remove the rule that holds the mail, then release it with postsuper -H.'
  if (code === 'discarded' || code === 'redirected') return 'Find and remove the rule that does this.'
  if (code === 'queued') return 'Check that the queue is being run, and whether it is overloaded.'
  if (code === 'refused' || code === 'rejected') return findRule
  if (next === 'filter')
    return code === 'deferred'
      ? `Start or repair the content filter, ${flush}${system === 'exim' ? '' : bypassFilter}`
      : "Check the content filter's log and quarantine."
  if (code === 'sent' && next === 'server') return 'Follow the message in the log of the next server.'
  if (code === 'sent' && (step === 'mailbox' || (step === 'forward' && !finding.is_outgoing)))
    return "Check the address's aliases, filter rules and spam folder."
  if (step === 'mailbox' || step === 'responder') return adviceByStep[step]
  if (code === 'bounced') return 'Fix what the response names. Mail that has bounced is not sent again.'
  if (code !== 'deferred') return `Check the mail log and the relay settings on ${host}.`
  if (dnsFailure.test(finding.response ?? '')) return `Check the DNS resolver on ${host}, ${flush}`
  if (!noConnection.test(finding.response ?? '')) return `Fix what the response names, ${flush}`
  return `Check the next server, and that no firewall blocks the way from ${host}, ${flush}`
}

function ignoredAdvice(reason: string): string {
  if (reason === 'over_budget') return "Raise the responder's replies_per_hour, or test less often."
  const isAltered = ['no_token', 'null_sender', 'auto_replied', 'report', 'too_many_hops'].includes(reason)
  return isAltered
    ? 'Find the filter or forwarding rule that changes the test message on its way to the responder.'
    : adviceByStep.responder
}

const noConnection = /connect|unreachable|no route/i
const dnsFailure = /name service error|host lookup|domain name not found/i

const partNames = {
  milter: 'milter',
  policy_service: 'policy service',
  table: 'lookup table',
  transport: 'transport',
}

/** How Postfix and Exim name the message when they accept it. */
const queueIdInResponse = /^250\b.*\b(?:queued as |id=)([\w-]{5,40})/

const panicLogOf = (mainLog: string): string => mainLog.replace(/main(?=[^/]*$)/, 'panic')

/** The lines about a failing part name no message. Its text starts with words that are in the log. */
function termOf(problem: Problem | undefined): string | undefined {
  if (problem === undefined || problem.part === 'spool_full') return undefined
  const [start = ''] = problem.text.replace(/^too deep /, '').split(/ \.\.\.|: /)
  return start.startsWith('fatal') ? undefined : start
}

/** Null if no message was sent. A message that was refused before DATA is logged only with its recipient. */
export function logCommandOf({ test_id, address, suspects }: Diagnosis, facts: CauseFacts): string | null {
  if (address === undefined || test_id === null || suspects.length === 0) return null
  if (suspects.every((step) => ['dns', 'imap', 'pop3'].includes(step))) return null
  const reporter = facts.finding?.source === 'reporter' ? facts.finding : undefined
  const queueId = reporter?.queue_id ?? queueIdInResponse.exec(facts.response ?? '')?.[1]
  const recipient = queueId === undefined || suspects.includes('mx') ? address : undefined
  const terms = [test_id, queueId, recipient, termOf(reporter?.problem), reporter && 'fatal:']
  const grep = ['grep -hF', ...terms.flatMap((term) => (term ? `-e ${shellWord(term)}` : []))].join(' ')
  const inJournal = `sudo journalctl --since yesterday | ${grep}`
  if (reporter?.log === 'journal') return inJournal
  if (reporter?.log && reporter.system === 'exim' && reporter.problem?.part === 'fatal')
    return `sudo ${grep} ${shellWord(reporter.log)}; sudo tail ${shellWord(panicLogOf(reporter.log))}`
  if (reporter?.log) return `sudo ${grep} ${shellWord(reporter.log)}`
  return `sudo ${grep} -s /var/log/mail.log /var/log/maillog /var/log/exim4/mainlog | grep . || ${inJournal}`
}
