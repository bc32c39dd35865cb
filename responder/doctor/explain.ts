/** The decision about a mail in words for its administrator: every check in its order, and what to do. */

import { type Finding, fault, passed, remark } from '../../common/doctor/finding.ts'
import { plainText } from '../../common/mail/headers.ts'
import {
  answersPerHourMax,
  type Decision,
  type DecisionStep,
  decisionSteps,
  type IgnoreReason,
  probeAnswersPerHourMax,
  type Question,
} from '../decide.ts'

/** `answered`: whether the responder would answer this mail. */
export type Explanation = { answered: boolean; findings: readonly Finding[] }

type Refusal = Extract<Decision, { action: 'ignore' }>

export function explain(question: Question): Explanation {
  const findings: Finding[] = []
  const steps = decisionSteps(question)
  let looked: DecisionStep | undefined
  for (let step = steps.next(); ; step = steps.next()) {
    if (!step.done) {
      if (looked !== undefined) findings.push(passed(passedWords(looked)))
      looked = step.value
      continue
    }
    const decision = step.value
    if (decision.action === 'ignore')
      return { answered: false, findings: [...findings, refused(decision, looked, question)] }
    if (looked !== undefined) findings.push(passed(passedWords(looked)))
    return { answered: true, findings: [...findings, ...answerRemarks(decision, question)] }
  }
}

function passedWords(step: DecisionStep): string {
  switch (step.check) {
    case 'loop':
      return `It is no reply, report or loop (${senderWords(step.sender)}, over ${step.hops} servers).`
    case 'envelope_sender':
      return `It does not come from ${step.own}, the envelope sender of answers.`
    case 'token':
      return 'It carries a Mailscout token.'
    case 'signature':
      return 'The token is signed by a probe that "root_keys" trusts.'
    case 'own_stamp':
      return `It is test ${step.verified.token.tid}, and no answer to it.`
    case 'recipient':
      return 'It was sent to a test address of this responder.'
    case 'return_domain':
      return `Its return address ${step.returnAddress} lies in "return_domains".`
    case 'budget':
      return 'The probe has answers left in this hour.'
  }
}

function refused(decision: Refusal, step: DecisionStep | undefined, { config }: Question): Finding {
  switch (decision.reason) {
    case 'own_answer':
      return ownAnswer(step)
    case 'null_sender':
      return fault(
        'It comes from the null sender <>, as reports about undelivered mail do.',
        'A test mail has a sender. If this is one, look for a forward, gateway or filter that took it away.',
      )
    case 'too_many_hops':
      return fault(
        `It has passed ${step?.check === 'loop' ? step.hops : 'too many'} servers: it runs in a circle.`,
        'Look in its "Received" lines for servers that come again, and end the forward between them.',
      )
    case 'not_genuine':
      return notGenuine(decision.detail)
    case 'other_recipient':
      return otherRecipient(step?.check === 'recipient' ? step.named : [], config.addresses.length > 0)
    case 'return_domain_not_pinned':
      return fault(
        `Its answer would go to ${step?.check === 'return_domain' ? step.returnAddress : 'an address'}, ` +
          `which is not in "return_domains" (${config.returnDomains.join(', ')}).`,
        'Compare "return_domains" in responder.json with the dashboard. Add only what is shown there.',
      )
    default:
      return fault(...plainRefusals[decision.reason])
  }
}

type PlainReason = Exclude<
  IgnoreReason,
  | 'own_answer'
  | 'null_sender'
  | 'too_many_hops'
  | 'not_genuine'
  | 'other_recipient'
  | 'return_domain_not_pinned'
>

/** What was found, and what to do. */
const plainRefusals: Record<PlainReason, readonly [string, string]> = {
  auto_replied: [
    'Its header "Auto-Submitted" says that it is an automatic reply.',
    'Nothing: if programs answered such mail, they would write to each other for ever.',
  ],
  report: [
    'It is a report about the delivery of another mail.',
    'Read it: it may say why that mail did not get through.',
  ],
  no_token: [
    'It carries no Mailscout token, so it is not a test mail.',
    'If it is one, something on the way has cut the token out: look for a filter that rewrites mail. ' +
      'Save the mail with all of its headers.',
  ],
  over_budget: [
    `The probe has used up its answers: ${answersPerHourMax} an hour for a test address, ` +
      `${probeAnswersPerHourMax} in all.`,
    'Wait for the next hour, and tell your provider: no honest probe needs as many.',
  ],
}

function ownAnswer(step: DecisionStep | undefined): Finding {
  if (step?.check === 'envelope_sender')
    return fault(
      `It comes from ${step.own}, the envelope sender of answers, which sends no tests.`,
      'Find out why its mail reaches the test address, and end that forward.',
    )
  return fault(
    'It is itself the answer of a responder.',
    'If answers arrive at the test address, look for a forward or a wrong route that sends them there.',
  )
}

function notGenuine(code: string | undefined): Finding {
  switch (code) {
    case 'ISSUER_UNKNOWN':
      return fault(
        'Its token is signed with a key that is not trusted here.',
        'Compare "root_keys" in responder.json with the dashboard. If they are the same, the mail is forged.',
      )
    case 'VERSION_UNSUPPORTED':
      return fault('Its token is of a newer version.', 'Update the responder.')
    default:
      return fault(
        `Its token is damaged or forged (${code}).`,
        'If it is a test mail, look for a filter on the way that rewrites mail.',
      )
  }
}

const namedMax = 5

function otherRecipient(named: readonly string[], configured: boolean): Finding {
  const more = named.length > namedMax ? ` and ${named.length - namedMax} more` : ''
  const list = named.length === 0 ? 'none' : `${named.slice(0, namedMax).join(', ')}${more}`
  return configured
    ? fault(
        `It was sent to an address that is not in "addresses" (${list}).`,
        'If the monitor tests another address of yours, add that to "addresses" in responder.json.',
      )
    : fault(
        `Neither the delivery nor the mail names the address that it was sent to (named: ${list}).`,
        'Set "addresses" in responder.json to the test address that the dashboard shows.',
      )
}

function answerRemarks(
  { to, from, repeated, clockSuspect }: Extract<Decision, { action: 'answer' }>,
  { receivedAtMs }: Question,
): Finding[] {
  const clock = new Date(receivedAtMs).toISOString()
  return [
    ...(repeated ? [remark('It has been answered before. The answer would name that first time too.')] : []),
    ...(clockSuspect
      ? [
          remark(
            `By the clock of this machine (${clock}) the mail is out of date, or not valid yet.`,
            'Nothing, if you saved it some time ago; else set the clock. It is answered all the same.',
          ),
        ]
      : []),
    remark(`The answer would go to ${to}, from the envelope sender <${from}>.`),
  ]
}

const senderWords = (sender: string | undefined): string =>
  sender === undefined ? 'sender not known' : `from ${plainText(sender, 254) || '<>'}`
