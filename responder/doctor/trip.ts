/**
 * End-to-end test: sends a message the same way as replies, to arrive through the mail server and the pipe.
 * Its token is unsigned and it uses the envelope sender of replies, so it causes no reply and no bounce.
 */

import { type Finding, failed, passed, remark } from '../../common/doctor/finding.ts'
import { errorMessage } from '../../common/errors.ts'
import { domainOf } from '../../common/mail/headers.ts'
import { buildTestMail } from '../../common/mail/test-mail.ts'
import { type Runtime, sleep, uuidv7 } from '../../common/runtime.ts'
import type { ResponderConfig } from '../config.ts'
import type { Submit } from '../submit.ts'
import { readPlainFile } from './read-plain-file.ts'

export type TripParts = {
  /** Defaults to the first of `addresses`. */
  to?: string | undefined
  config: Pick<ResponderConfig, 'addresses' | 'from' | 'envelopeFrom' | 'submission'>
  /** Every journal in which the responder may log the message. */
  journals: readonly string[]
  submit: Submit
  runtime: Runtime
  waitMsMax?: number
}

const submitMsMax = 10_000
const pollMs = 200
/** Has the format of a token, but is not valid. */
const noToken = 'trial.of.doctor~trial.of.doctor'

export async function makeTrip(parts: TripParts): Promise<Finding> {
  const { config, journals, submit, runtime, waitMsMax = 30_000 } = parts
  const to = parts.to ?? config.addresses[0]
  if (to === undefined)
    return failed('There is no test address to send to.', 'Name one: doctor --send scout@acme.example')
  if (config.submission.kind === 'routes')
    return remark(
      'Replies are sent through "routes", which only lead to the probes, so this test cannot be run.',
    )
  const before = journals.map((path) => read(path).length)
  const startMs = runtime.monotonicMs()
  try {
    await submit({ mail: trialMail(to, parts), from: config.envelopeFrom ?? '', to }, submitMsMax)
  } catch (error) {
    return failed(
      `A message to ${to} could not be sent: ${errorMessage(error)}`,
      'Replies are sent the same way, so they will fail until this is fixed.',
    )
  }
  for (;;) {
    const tookMs = runtime.monotonicMs() - startMs
    // If the journal is shorter than before, it was rotated and all of it is new.
    const isThere = journals.some((path, index) => {
      const text = read(path)
      const from = before[index] ?? 0
      return text.slice(text.length < from ? 0 : from).includes('"msg":"ignored"')
    })
    const seconds = (tookMs / 1000).toFixed(1)
    if (isThere)
      return passed(
        `A message to ${to} was sent the same way as replies and reached the responder ${seconds} s later.`,
      )
    if (tookMs >= waitMsMax)
      return failed(
        `A message to ${to} was sent the same way as replies and did not reach this responder within ` +
          `${seconds} s.`,
        "Look for it in the queue (mailq) and in your mail server's log. Only root can see it arrive.",
      )
    await sleep(runtime, pollMs)
  }
}

function trialMail(to: string, { config, runtime }: TripParts): string {
  const from = config.from ?? to
  const tid = uuidv7(runtime)
  return buildTestMail({
    token: noToken,
    from,
    to,
    messageId: `<${tid}@${domainOf(from)}>`,
    dateMs: runtime.wallMs(),
    tid,
    subject: 'Mailscout doctor',
  })
}

const read = (path: string): string => readPlainFile(path) ?? ''
