/**
 * The wordings by which refusal.ts classifies a rejection.
 *
 * The rules run from the most specific wording to the vaguest, and the first match decides. To support
 * another response, add its wording to the appropriate rule, and a line to test/unit/probe/refusal.test.ts.
 * The wordings come from the documentation of providers and mail servers: Gmail, Microsoft, Yahoo, Apple,
 * GMX, Orange, Comcast, Proofpoint, Mimecast, Postfix, Exim, Sendmail and others.
 */

import { wordsInOrder } from '../../common/patterns.ts'

/** What a response objects to. `client`: the IP address or its reputation. `receiver`: its own state. */
export type Topic = 'client' | 'helo' | 'sender' | 'authentication' | 'recipient' | 'receiver'

export type Rule = {
  kind: string
  isAboutUs: boolean
  topic?: Topic
  /** It names nothing of the sender's, so a filter that is out of order may say the same to everybody. */
  isVague?: true
  status?: RegExp
  pattern?: readonly RegExp[]
}

const client =
  'client( host)?|connections?|your (access|host|server)|traffic|(source|host) (server|address|network)'
const refused = [
  'rejected|refused|blocked|bloquee|banned|denied|forbidden|deferred|limited',
  'not (allowed|accepted|authorized|permitted|in)',
].join('|')

const filter = 'scann?(ers?|ing)?|filter|milter|anti-?(virus|spam)|clam(d|av)|amavisd?|r?spamd|spamassassin'
const outOfOrder =
  'unable|unavailable|not (available|running|responding)|offline|down|timed? ?out|error|fail(ed|ure)'

export const rules: readonly Rule[] = [
  {
    kind: "the mailbox or the customer's server, by codes that sound like ours",
    isAboutUs: false,
    topic: 'recipient',
    status: /^5\.7\.(13|64|1[23]\d)$/,
  },
  {
    kind: 'nobody of that name, a full mailbox, a mail that goes in circles',
    isAboutUs: false,
    topic: 'recipient',
    pattern: [
      /\b(no such|unknown|nonexistent) (user|recipient|mailbox)\b|\b(user|recipient) unknown\b/i,
      /\bmailbox (is )?full\b|\bover ?quota\b|\bhops?\b|\bloop(s|ing)?\b/i,
    ],
  },
  {
    kind: 'a recipient who gets too much, or a policy of his own',
    isAboutUs: false,
    topic: 'recipient',
    pattern: [
      /\b(recipient|user|mailbox)\b.{0,40}\b(receiving|has exceeded|delivery|preferences)\b/i,
      /\bresolver\.rst\b/i,
    ],
  },
  {
    kind: 'a filter, a blocklist look-up or the configuration is out of order',
    isAboutUs: false,
    topic: 'receiver',
    pattern: [
      wordsInOrder(30, filter, outOfOrder),
      wordsInOrder(
        30,
        'unable to|cannot|could not|failed to|error',
        `(connect|contact|reach|run|scan|talk)\\w*.{0,30}\\b(${filter})`,
      ),
      wordsInOrder(
        12,
        'dnsbl|rbl|uribl|(black|block) ?list',
        `(look-?up|query|queries).{0,12}\\b(${outOfOrder}|refused)`,
      ),
      /\b(open|public) resolver\b|\b127\.255\.255\.25[245]\b/i,
      /\bconfiguration (error|problem)\b|\btemporary lookup failure\b/i,
      // The response of Postfix and Sendmail when a milter does not answer.
      /^(451 )?(4\.7\.1 )?service unavailable - try again later$/i,
    ],
  },
  {
    kind: 'reverse DNS and floods (RFC 7372), and the addresses that Exchange Online limits or bans',
    isAboutUs: true,
    topic: 'client',
    status: /^[45]\.7\.(2[58]|[678]\d\d)$/,
  },
  {
    kind: 'authentication of the sender (RFC 7372)',
    isAboutUs: true,
    topic: 'authentication',
    status: /^[45]\.7\.(2\d|30)$/,
  },
  {
    kind: "the sender's address, and the limit of Exchange Online for one sender",
    isAboutUs: true,
    topic: 'sender',
    status: /^(5\.2\.121|[45]\.1\.[78])$/,
  },
  {
    kind: "the reputation of the sender's domain, which says nothing about the client",
    isAboutUs: true,
    topic: 'sender',
    pattern: [
      /\bsender address \S+ blocked using\b|\breputation of the sending domain\b/i,
      /\b(sender|sending|(mail)?from) domain (\S+ )?is (black|block)?listed\b/i,
    ],
  },
  {
    kind: 'a block list',
    isAboutUs: true,
    topic: 'client',
    pattern: [
      /\b(\w*dns[bw]l\w*|rbl|xbl|sbl|pbl|dul|u?ri?bl)\b|\bblocked using\b|\bblocked\b.{0,20} ip=/i,
      /\b(black|block|deny|policy block)[ -]?list(s|ed|ing)?\b/i,
      /\b(is|was|are|found|been) (listed|banned)\b|(?<!\bnot )\blisted (at|by|in|on)\b/i,
      /\b(spamhaus|spamcop|sorbs|barracuda(central|networks)|uceprotect|abuseat)\b/i,
      /\b(senderscore|senderbase|mailspike|cloudmark|hostkarma)\b/i,
    ],
  },
  {
    kind: 'reputation',
    isAboutUs: true,
    topic: 'client',
    pattern: [/\breputation\b|\b(user )?complaints\b/i],
  },
  {
    kind: 'SPF, DKIM, DMARC',
    isAboutUs: true,
    topic: 'authentication',
    pattern: [
      /\b(spf|dkim|dmarc|purported responsible)\b|\bspoof(ed|ing)\b/i,
      /\d is not allowed to send mail from\b/i,
      /\bunauthenticated\b|\bauthentication (information|checks?|results?)\b/i,
    ],
  },
  {
    kind: 'a mail exchanger that demands a login, which no sender on the Internet has',
    isAboutUs: false,
    topic: 'receiver',
    status: /^5\.7\.57$/,
    pattern: [
      /\bauth(entication)? (is )?(required|needed)\b|\b(must|please) authenticate\b|\bnot authenticated\b/i,
    ],
  },
  {
    kind: 'reverse DNS',
    isAboutUs: true,
    topic: 'client',
    pattern: [
      /\b(ptr|rdns|reverse[ -]dns|reverse hostname|name lookup failed)\b|\bcannot find your\b/i,
      /\binvalid r?dns\b|\bdns (mx|a|aaaa|ptr)\b.*\brecord/i,
    ],
  },
  {
    kind: 'a connection that broke between mail servers',
    isAboutUs: false,
    pattern: [/\blost connection\b|\bconnection (refused|reset|dropped) by\b|\btimed out\b/i],
  },
  {
    kind: 'HELO',
    isAboutUs: true,
    topic: 'helo',
    pattern: [/\bhelo\b|\behlo\b/i],
  },
  {
    kind: "the sender's address or domain",
    isAboutUs: true,
    topic: 'sender',
    pattern: [
      /(?<!\bto (the )?)\bsenders?\b(?!.{0,30}\bfor (mailbox|group))/i,
      /\bsending (ip|address|domain|host|server|mta|mail (of|from))\b/i,
      /\b(messages|mail) ?from\b(?! command)|\bfrom (address|domain)\b/i,
      /\bto send (mail )?from\b|\bmismatche[sd]\b/i,
    ],
  },
  {
    kind: 'a mail or a sender that is blocked; a mailbox or its owner may be, too',
    isAboutUs: true,
    isVague: true,
    pattern: [/(?<!\b(account|mailbox|recipient|user|domain)\b.{0,40})\bblocked\b|\bblock\b/i],
  },
  {
    kind: 'an abuser, or a policy against where the mail comes from',
    isAboutUs: true,
    isVague: true,
    pattern: [
      /\babuse\b|\breject(ed|ion)? (due to policy|by (the )?recipients?)\b/i,
      /\buse (a|the|your) (smtp|mail) ?(server|gateway|relay)\b/i,
    ],
  },
  {
    kind: 'greylisting: the next attempt passes',
    isAboutUs: false,
    topic: 'receiver',
    pattern: [/\bgr[ae]y-?list/i],
  },
  {
    kind: 'what the mail holds, and its form',
    isAboutUs: true,
    isVague: true,
    pattern: [
      /spam|\b(virus|unsolicited|ube|phishing|malware|junk|bulk)\b/i,
      /\bcontent\b(?!-)|\bmime\b|\bcompliant\b|\bfrom: |\bmessage (filtered|not allowed)\b/i,
      /\b(rejecting|banned|illegal|suspicious|dangerous)\b.{0,30}\battachment/i,
      wordsInOrder(30, 'headers?', 'rfc|not|missing|based|error|content|rejected|too'),
      wordsInOrder(30, 'invalid|duplicate|improper|8-bit|multiple', 'headers?'),
    ],
  },
  {
    kind: 'a client that connects too often or sends too much',
    isAboutUs: true,
    pattern: [
      /\b(rate|frequency) limit(ed)?\b(?! for)|\bconnection rate\b/i,
      wordsInOrder(40, 'too (many|much)', 'from|this (ip|hour)|per connection|errors?|\\w+ recipients'),
      /\bper (connection|session|minute|hour|day)\b|\bunexpected volume\b/i,
      /^(421 )?(4\.7\.0 )?(error: )?too many connections$/i,
    ],
  },
  {
    kind: 'put off, and no reason said',
    isAboutUs: true,
    isVague: true,
    pattern: [/^(4\d\d )?(4\.[27]\.\d+ )?(please )?try again later\b/i],
  },
  {
    kind: 'relaying, recipients, mailboxes, the state of the server and the way to it (RFC 3463: X.3, X.4)',
    isAboutUs: false,
    topic: 'receiver',
    status: /^[45]\.[34]\.\d+$/,
    pattern: [
      /(?<!\bsmtp )\brelay(ing)?\b|\brcpt(?! domain)|\b(recipients?|mailbox|account|user)\b/i,
      /(?<!\b(ip|your|source|client|host) )\baddress\b(?!.*\bheader)|\bto <?@/i,
      /\bquota\b|\bstorage\b|\bresources?\b|\bsize\b|\bdelivery not authorized\b/i,
      /\b(server|system|local|internal|temporary) (error|problem|failure)\b/i,
      /\bservice\b.{0,20}\bunavailable\b|\bdomain\b.{0,20}(n'?o?t|unavailable)\b/i,
    ],
  },
  {
    kind: 'a client that may not connect or send',
    isAboutUs: true,
    topic: 'client',
    pattern: [
      wordsInOrder(80, client, refused),
      /\bnot allowed to connect\b|\bno access from\b|\bips?\b|\bopen proxy\b/i,
    ],
  },
  {
    kind: 'this mail is unwanted, and nothing is said against its recipient',
    isAboutUs: true,
    isVague: true,
    pattern: [
      wordsInOrder(12, 'e?mail|message', 'rejected'),
      wordsInOrder(20, 'reject\\w*', 'e?mail|message'),
    ],
  },
  {
    kind: 'a policy, or a demand on the session (RFC 3463: X.7, X.5)',
    isAboutUs: true,
    isVague: true,
    status: /^[45]\.(7\.\d+|5\.[124])$/,
    pattern: [
      /\bpolic(y|ies)\b|\badministrative prohibition\b|\bstarttls\b|\btls (is )?required\b/i,
      /\b(protocol|synchronization) (error|violation)\b|ipcheck|\bip=/i,
      /^(\d{3} )?([45]\.\d\.\d+ )?(blocked|access denied)\.?$/i,
    ],
  },
]
