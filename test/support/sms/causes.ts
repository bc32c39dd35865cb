/** A sample of every cause. The records are exhaustive, so a missing code fails the type check. */
import type { CauseCode, CauseFacts, Doubt } from '../../../coordinator/core/incidents/cause-facts.ts'
import type { OfReporter, Problem } from '../../../coordinator/core/incidents/reporter-explanation.ts'
import { domain, host } from './scene.ts'

type Some<T> = [Partial<T>, ...Partial<T>[]]

const accepted = '250 2.0.0 Ok: queued as 8F3A21C0D5'
const unknown = `550 5.1.1 <scout@${domain}>: Recipient address rejected: User unknown in virtual mailbox table`
const full = '552 5.2.2 Quota exceeded (mailbox for user is full)'
const listed = '554 5.7.1 Service unavailable; Client host [192.0.2.7] blocked using bl.example'
const refused: CauseFacts = { code: 'no_connection', reason_code: 'connection_refused', host }
const bounce = (response: string) => ({ response, is_bounce: true })
const responses = (...texts: string[]) => texts.map((response) => ({ response }))

/** These are on our side, so the operator gets them as UNCONFIRMED. */
const ours = {
  no_results: [{}, { silent: ['fra-1', 'sin-1'] }],
  too_few_passing: [{ passing: ['Frankfurt'] }],
  mail_returns: [{}],
  no_token: [{ reason: 'The provider responds: invalid_grant.' }],
  own_network: [{}],
  no_own_route: [{}],
  search_unfinished: [{}],
  relay_cap: [{ relay_per_hour: 60 }],
  relay_failed: [{ relay: 'smtp.relay.example' }],
  forward_mailbox_failed: [
    {},
    { reason_code: 'mailbox_refused', ...bounce(full) },
    { reason_code: 'sender_refused', ...bounce(listed) },
    { reason_code: 'refusal_unclear', ...bounce('550 5.7.1 Denied by policy') },
  ],
  not_run: [{ uncounted: ['fra-1'], silent: ['sin-1'] }],
  blocked: [{ response: listed }],
} satisfies Partial<Record<CauseCode, Some<CauseFacts>>>

const theirs: Record<Exclude<CauseCode, keyof typeof ours>, Some<CauseFacts>> = {
  no_route: [{}],
  no_connection: [
    refused,
    { reason_code: 'connection_reset' },
    { reason_code: 'no_route' },
    { reason_code: 'timed_out' },
    {},
    { reason_code: 'timed_out', stage: 'greeting' },
    { stage: 'data' },
    { ...refused, direction: 'outgoing' },
    { ...refused, in_mailbox: true, service: 'mailbox' },
  ],
  no_tls: [
    {},
    { reason_code: 'tls_not_offered' },
    { certificate_problem: 'expired on 23 Nov 2026' },
    { certificate_problem: `is for web.example, not for ${host}` },
  ],
  no_login: [
    { response: 'Authentication failed.' },
    { response: '535 5.7.139 Authentication unsuccessful, basic authentication is disabled.' },
  ],
  over_limit: [{ reason: 'The mailbox is 98 % full (limit: 95 %).' }],
  unknown_address: [{ response: unknown }],
  refused: [
    { response: '550 5.7.1 Message rejected under suspicion of spam' },
    ...responses(full, `554 5.7.1 <scout@${domain}>: Relay access denied`),
    { stage: 'auth' },
    { service: 'IMAP', response: '* BYE Maximum number of connections from user+IP exceeded' },
  ],
  deferred: [
    { response: '451 4.7.1 Service unavailable - try again later' },
    ...responses(
      '452 4.3.1 Insufficient system storage',
      '451 4.3.5 Server configuration problem',
      '451 4.3.0 Temporary lookup failure',
      '450 4.2.0 Greylisted for 300 seconds',
    ),
  ],
  refuses_all: [{ response: listed }],
  unanswered: [{}],
  nothing: [
    { response: accepted },
    { response: accepted, in_mailbox: true },
    { response: accepted, direction: 'outgoing' },
    { reason_code: 'only_auto_reply' },
    { host: 'backup.example', preferred: refused },
    { host: 'backup.example', preferred: { code: 'no_route', host } },
    { finding: { source: 'monitor', name: 'IMAP', failure: refused } },
  ],
  relayed: [
    {},
    { finding: { source: 'mx', answer: refused, is_certain: true } },
    { finding: { source: 'mx', answer: { code: 'deferred', response: '450 Try later' }, is_certain: false } },
  ],
  late: [{ late_ms: 420_000 }],
  late_on_the_way_back: [{ late_ms: 420_000 }],
  delayed: [bounce('connect to 10.0.0.5[10.0.0.5]:25: Connection timed out')],
  bounced: [bounce(full), bounce(`mail for ${domain} loops back to myself`)],
  bounced_after_delay: [bounce('4.4.7 Message expired')],
  copy_bounced: [{ recipient: `sales@${domain}`, ...bounce(full) }],
  unstamped: [{}],
  responder_failed: [bounce('Command died with status 127: "/usr/local/bin/mailscout-responder"')],
  forward_blocked: [{}],
  forward_bounced: [bounce('550 5.1.8 Access denied, bad outbound sender'), bounce(listed)],
  forward_delayed: [bounce('451 4.4.0 Smart host does not respond')],
  verbatim: [{ reason: 'mail refused: 550 5.7.1 This sentence was stored by an earlier version' }],
}

const doubts: Record<Doubt, CauseCode> = {
  not_verified: 'nothing',
  may_be_faulty: 'no_connection',
  may_be_greylisted: 'deferred',
  unknown_to_responder: 'nothing',
  not_in_forward: 'nothing',
  never_passed: 'no_connection',
}

const problems: { [Part in Problem['part']]: Problem & { part: Part } } = {
  spool_full: { part: 'spool_full' },
  disk: { part: 'disk', text: 'not enough free space in mail queue' },
  milter: { part: 'milter', text: 'connect to Milter service inet:127.0.0.1:8891: Connection refused' },
  policy_service: { part: 'policy_service', text: 'problem talking to server 127.0.0.1:10023' },
  table: { part: 'table', text: 'mysql:/etc/postfix/users.cf lookup error' },
  transport: { part: 'transport', text: 'connect to transport private/amavis: No such file or directory' },
  fatal: { part: 'fatal', text: 'open database /etc/aliases.db: No such file or directory' },
}

const reported: Record<OfReporter['code'], Some<OfReporter>> = {
  queued: [{ queued: 312 }],
  deferred: [
    { next: 'filter', response: 'connect to 127.0.0.1[127.0.0.1]:10024: Connection refused', queued: 312 },
    { next: 'filter', response: '451 4.5.0 Error in processing' },
    { next: 'mailbox', response: 'connect to private/dovecot-lmtp: No such file or directory' },
    { next: 'mailbox', response: '452 4.2.2 Mailbox is full' },
    { next: 'command', response: 'temporary failure' },
    {
      next: 'server',
      is_outgoing: true,
      response: 'connect to relay.example[192.0.2.9]:25: Connection refused',
    },
    { next: 'server', response: 'host inner.example[10.0.0.5] said: 451 4.3.2 Try again later' },
  ],
  refused: [{ response: '451 4.7.1 Try again' }, ...Object.values(problems).map((problem) => ({ problem }))],
  rejected: [{ response: '550 5.7.1 Spam message rejected' }, { response: unknown }],
  held: [{ queued: 12 }],
  discarded: [{}, { next: 'filter', response: '250 2.7.0 Ok, discarded, id=04711-02 - spam' }],
  redirected: [{}],
  bounced: [
    { next: 'mailbox', response: full },
    { is_outgoing: true, response: listed },
  ],
  sent: [
    { next: 'filter' },
    { next: 'server', next_name: 'inner.example[10.0.0.5]:25', response: accepted },
    { next: 'mailbox' },
    { next: 'command' },
    { next: 'mailbox', for_mailbox: true },
    { next: 'mailbox', is_outgoing: true },
  ],
  stopped: [{}, { system: 'exim' }],
  responder_ignored: [{ response: 'not_genuine' }],
  responder_failed: [{ is_outgoing: true, response: 'sendmail exited with status 75' }],
  reply_missing: [{ is_outgoing: true }],
}

type Labeled = [label: string, cause: CauseFacts]
const usual = { host, timeout_s: 60 }

const listOf = (byCode: Partial<Record<CauseCode, Partial<CauseFacts>[]>>): Labeled[] =>
  Object.entries(byCode).flatMap(([code, all]) =>
    all.map((facts): Labeled => [code, { ...usual, ...facts, code: code as CauseCode }]),
  )

export const outageCauses: Labeled[] = [
  ...listOf(theirs),
  ...Object.entries(reported).flatMap(([code, all]) =>
    all.map((facts): Labeled => {
      const finding = { source: 'reporter', host, system: 'postfix', is_outgoing: false, code, ...facts }
      return [`reporter: ${code}`, { ...usual, code: 'nothing', finding: finding as OfReporter }]
    }),
  ),
]

export const ownCauses: Labeled[] = [
  ...listOf(ours),
  ...Object.entries(doubts).map(
    ([doubt, code]): Labeled => [doubt, { ...usual, code, doubt: doubt as Doubt }],
  ),
]
