/** The result of `mailscout send-test`. It is also the JSON format of docs/reference/command-output.md. */
import { headerValues, readMessage } from '../../common/mail/message.ts'
import { showHops } from '../../coordinator/core/history/hops.ts'
import { type PathStep, stepsOf, type Tested } from '../../coordinator/core/incidents/steps.ts'
import { stepList } from '../../coordinator/core/incidents/where-text.ts'
import { formatMs, type Status } from '../../probe/cli/diagnose.ts'
import type { SendTestArguments } from '../../probe/cli/send-test/arguments.ts'
import { type Authentication, failedOf } from '../../probe/cli/send-test/authentication.ts'
import type { Delivery } from '../../probe/cli/send-test/deliver.ts'
import { hopsOf } from '../../probe/deliverability/hops.ts'
import type { Diagnosis } from './diagnose.ts'

export type StepState = 'passed' | 'failed' | 'suspect' | 'spam' | 'not_reached'
export type ShownStep = { step: PathStep; state: StepState; ms?: number | undefined }

export type Report = {
  status: Status
  summary: string
  test_id?: string
  outcome?: Delivery['outcome']
  /** From the start of sending until the message was found. */
  ms?: number
  times?: Delivery['times']
  stages?: Delivery['stages']
  response?: string | undefined
  path?: ShownStep[]
  spam_folder?: string | undefined
  hops?: ReturnType<typeof showHops>
  authentication?: Authentication[]
  diagnosis?: Diagnosis
}

/** The monitor that would make the same test. */
export function monitorOf({ address, via, mailbox }: SendTestArguments): Tested {
  const server = via?.service.target
  const route = via?.user === undefined ? server?.host && { host: server.host } : { submission: server }
  return { kind: 'mailbox', target: { address, ...route, mailbox: { protocol: mailbox.service.kind } } }
}

export function reportArrival(
  args: SendTestArguments,
  delivery: Delivery & Required<Pick<Delivery, 'arrival'>>,
  authentication: Authentication[],
): Report {
  const { raw, spamFolder } = delivery.arrival
  const { send = 0, delivery: waitMs = 0 } = delivery.times
  const ms = send + waitMs
  const isSlow = ms > args.slowMs
  const isMarked = spamHeaders.some((name) =>
    headerValues(readMessage(raw), name).some((one) => /^\s*yes\b/i.test(one)),
  )
  const problems = [
    spamFolder !== undefined && `It was filed as spam, in ${spamFolder}.`,
    spamFolder === undefined && isMarked && 'A filter marked it as spam.',
    ...failedOf(authentication).map(({ method }) => `${method.toUpperCase()} failed.`),
    isSlow && `That is slow (limit: ${formatMs(args.slowMs)}).`,
  ].filter((problem) => problem !== false)
  const isSpam = spamFolder !== undefined || isMarked
  return {
    status: problems.length === 0 ? 'OK' : 'WARNING',
    summary: [`${args.address}: The message arrived in ${formatMs(ms)}.`, ...problems].join(' '),
    ...measured(delivery),
    outcome: isSlow ? 'slow' : 'ok',
    ms: rounded(ms),
    path: pathOf(args, delivery, (step) => (step === 'mailbox' && isSpam ? 'spam' : 'passed')),
    spam_folder: spamFolder,
    hops: showHops(hopsOf({ raw, receivedAtWallMs: 0 })),
    authentication,
  }
}

/** SpamAssassin and Rspamd. */
const spamHeaders = ['x-spam-flag', 'x-spam-status', 'x-spam']

export function reportFailure(
  args: SendTestArguments,
  delivery: Delivery,
  { status, diagnosis }: { status: Status; diagnosis: Diagnosis },
): Report {
  const { suspects, passed, reason } = diagnosis
  const stateOf = (step: PathStep): StepState => {
    if (suspects.includes(step)) return suspects.length === 1 ? 'failed' : 'suspect'
    const isLogin = step === args.mailbox.service.kind && delivery.times.send !== undefined
    return passed.includes(step) || isLogin ? 'passed' : 'not_reached'
  }
  const where = suspects.length === 0 ? undefined : stepList(suspects)
  return {
    status,
    summary: `${args.address}: ${where ? `At ${where}: ` : ''}${reason.replace(/\.?$/, '.')}`,
    ...measured(delivery),
    path: pathOf(args, delivery, stateOf),
    diagnosis,
  }
}

const measured = ({ id, outcome, times, stages, detail }: Delivery) => ({
  test_id: id,
  outcome,
  times: Object.fromEntries(Object.entries(times).map(([name, ms]) => [name, rounded(ms)])),
  stages: stages.map(({ name, ms }) => ({ name, ms: rounded(ms) })),
  response: detail.server_words,
})

/** A step has a time only if this machine took part in it. That of the mailbox includes all before it. */
function pathOf(
  args: SendTestArguments,
  { times }: Delivery,
  stateOf: (step: PathStep) => StepState,
): ShownStep[] {
  const { login, lookup, send, delivery } = times
  const isAccount = args.via?.user !== undefined
  const ofSending = isAccount ? { submission: send } : { dns: lookup, mx: send && send - (lookup ?? 0) }
  const msOf: Partial<Record<PathStep, number | undefined>> = {
    ...ofSending,
    mailbox: delivery,
    imap: login,
    pop3: login,
  }
  // Here the account comes first, because the same message goes on to the mailbox.
  const steps = stepsOf(monitorOf(args)).toSorted(
    (a, b) => Number(b === 'submission') - Number(a === 'submission'),
  )
  return steps.map((step) => {
    const ms = stateOf(step) === 'not_reached' ? undefined : msOf[step]
    return { step, state: stateOf(step), ms: ms && rounded(ms) }
  })
}

const rounded = (ms: number): number => Math.round(ms * 10) / 10
