/** Explains the decision about a message to an administrator: every check in order, and what to do. */

import { type Finding, failed, passed, remark } from '../../common/doctor/finding.ts'
import { plainText } from '../../common/mail/headers.ts'
import {
  answersPerHourMax,
  type Decision,
  type DecisionInput,
  type DecisionStep,
  decisionSteps,
  type IgnoreReason,
} from '../decide.ts'
import { describeTestAddresses, shortList, type TestAddresses } from '../test-addresses.ts'

/** `answered`: whether the responder would reply to this message. */
export type Explanation = { answered: boolean; findings: readonly Finding[] }

type Refusal = Extract<Decision, { action: 'ignore' }>

export function explain(input: DecisionInput): Explanation {
  const findings: Finding[] = []
  const steps = decisionSteps(input)
  let lastStep: DecisionStep | undefined
  for (let step = steps.next(); ; step = steps.next()) {
    if (!step.done) {
      if (lastStep !== undefined) findings.push(passed(passedText(lastStep)))
      lastStep = step.value
      continue
    }
    const decision = step.value
    if (decision.action === 'ignore')
      return { answered: false, findings: [...findings, refused(decision, lastStep, input)] }
    if (lastStep !== undefined) findings.push(passed(passedText(lastStep)))
    return { answered: true, findings: [...findings, ...answerRemarks(decision, input)] }
  }
}

function passedText(step: DecisionStep): string {
  switch (step.check) {
    case 'loop':
      return `It is not an auto-reply, a bounce or a loop (${senderText(step.sender)}, ${step.hops} hops).`
    case 'envelope_sender':
      return `It does not come from ${step.own}, the envelope sender of replies.`
    case 'token':
      return 'It carries a Mailscout token.'
    case 'signature':
      return 'The token is signed by a probe that "root_keys" trusts.'
    case 'own_stamp':
      return `It is test ${step.verified.token.tid}, not a reply to it.`
    case 'recipient':
      return 'It was sent to a test address of this responder.'
    case 'return_domain':
      return `Its return address ${step.returnAddress} is in "return_domains".`
    case 'budget':
      return 'The probe is within its hourly reply limit.'
  }
}

function refused(decision: Refusal, step: DecisionStep | undefined, { config }: DecisionInput): Finding {
  switch (decision.reason) {
    case 'own_answer':
      return ownAnswer(step)
    case 'null_sender':
      return failed(
        'It comes from the null sender <>, like a bounce.',
        'Test messages have a sender. If this is one, look for a forward, gateway or filter that removed it.',
      )
    case 'too_many_hops':
      return failed(
        `It has passed through ${step?.check === 'loop' ? step.hops : 'too many'} servers: a mail loop.`,
        'Look for repeated servers in its "Received" headers, and remove the forward between them.',
      )
    case 'not_genuine':
      return notGenuine(decision.detail)
    case 'other_recipient':
      return otherRecipient(step?.check === 'recipient' ? step.named : [], config)
    case 'over_budget':
      return failed(
        `The probe has reached its reply limit: ${answersPerHourMax} an hour per test address, ` +
          `${config.repliesPerHour} in total.`,
        'If this server has thousands of test addresses, raise "replies_per_hour" in responder.json. ' +
          'Otherwise tell your monitoring provider: a normal probe does not send this many.',
      )
    case 'return_domain_not_pinned':
      return failed(
        `The reply would go to ${step?.check === 'return_domain' ? step.returnAddress : 'an address'}, ` +
          `which is not in "return_domains" (${config.returnDomains.join(', ')}).`,
        'Compare "return_domains" in responder.json with the dashboard. Add only what is shown there.',
      )
    default:
      return failed(...plainRefusals[decision.reason])
  }
}

type PlainReason = Exclude<
  IgnoreReason,
  | 'own_answer'
  | 'null_sender'
  | 'too_many_hops'
  | 'not_genuine'
  | 'other_recipient'
  | 'over_budget'
  | 'return_domain_not_pinned'
>

/** What was found, and what to do. */
const plainRefusals: Record<PlainReason, readonly [string, string]> = {
  auto_replied: [
    'Its "Auto-Submitted" header marks it as an automatic reply.',
    'No action needed: replying to automatic replies would cause a mail loop.',
  ],
  report: [
    'It is a delivery status notification for another message.',
    'Read it: it may say why that message was not delivered.',
  ],
  no_token: [
    'It carries no Mailscout token, so it is not a test message.',
    'If it is one, the token was removed in transit: look for a filter that rewrites mail. Save the ' +
      'message with all its headers.',
  ],
}

function ownAnswer(step: DecisionStep | undefined): Finding {
  if (step?.check === 'envelope_sender')
    return failed(
      `It comes from ${step.own}, the envelope sender of replies, which never sends tests.`,
      'Find out why its mail reaches the test address, and remove that forward.',
    )
  return failed(
    'It is itself a reply from a responder.',
    'If replies arrive at the test address, look for a forward or a wrong route that sends them there.',
  )
}

function notGenuine(code: string | undefined): Finding {
  switch (code) {
    case 'ISSUER_UNKNOWN':
      return failed(
        'Its token is signed with a key that is not trusted here.',
        'Compare "root_keys" in responder.json with the dashboard. If they match, the message is forged.',
      )
    case 'VERSION_UNSUPPORTED':
      return failed('Its token uses a newer format.', 'Update the responder.')
    default:
      return failed(
        `Its token is damaged or forged (${code}).`,
        'If it is a test message, look for a filter that rewrites mail in transit.',
      )
  }
}

function otherRecipient(named: readonly string[], settings: TestAddresses): Finding {
  const list = shortList(named) || 'none'
  return settings.addresses.length + settings.localParts.length > 0
    ? failed(
        `It was sent to an address that is not in "addresses" (${describeTestAddresses(settings)}).`,
        'If the monitor tests another address of yours, add that to "addresses" in responder.json.',
      )
    : failed(
        `Neither the envelope nor the headers show which address it was sent to (found: ${list}).`,
        'Set "addresses" in responder.json to the test address that the dashboard shows.',
      )
}

function answerRemarks(
  { to, from, repeated, clockSuspect }: Extract<Decision, { action: 'answer' }>,
  { receivedAtMs }: DecisionInput,
): Finding[] {
  const clock = new Date(receivedAtMs).toISOString()
  return [
    ...(repeated ? [remark('It has already had a reply. A new one would include the original time.')] : []),
    ...(clockSuspect
      ? [
          remark(
            `According to this machine's clock (${clock}), the message has expired or is not valid yet.`,
            'This is normal for an old message; otherwise correct the clock. It still gets a reply.',
          ),
        ]
      : []),
    remark(`The reply would go to ${to}, from the envelope sender <${from}>.`),
  ]
}

const senderText = (sender: string | undefined): string =>
  sender === undefined ? 'sender not known' : `from ${plainText(sender, 254) || '<>'}`
