/** One delivery test outside any monitor: log in to the mailbox ─► send ─► wait for the message. */
import type { Credentials } from '../../../common/dialogue/credentials.ts'
import { DialogueFailure, formatResponse, type StageTime } from '../../../common/dialogue/failure.ts'
import { envelopeId } from '../../../common/mail/token.ts'
import { smtpPort } from '../../../common/smtp/mx.ts'
import { submitByMx, submitMail } from '../../../common/smtp/submit.ts'
import type { Outcome, ResultDetail } from '../../../common/wire/results.ts'
import type { CheckOptions, Contents } from '../../checks/check.ts'
import { checkService } from '../../checks/service.ts'
import { bounceDetail } from '../../runner/bounce-detail.ts'
import { bounded, detailOf, failureOf, preferredMxOf, serverAt } from '../../runner/failed-attempt.ts'
import { searchDoubts, uncountedDetail } from '../../runner/last-search.ts'
import type { SendTestArguments } from './arguments.ts'
import { awaitMessage } from './await-message.ts'
import { createMessage, type TestMessage } from './message.ts'

export type Delivery = {
  id: string
  outcome: Outcome
  /** As in the result of a mailbox monitor. */
  detail: ResultDetail
  /** Of the phases that have ended. `lookup` is the part of `send` before the session that counts. */
  times: Partial<Record<Phase | 'lookup', number>>
  /** Of the SMTP session. */
  stages: readonly StageTime[]
  arrival?: { raw: Buffer; spamFolder: string | undefined }
}

export type Phase = 'login' | 'send' | 'delivery'

export type DeliveryOptions = Pick<CheckOptions, 'runtime' | 'resolver' | 'admit' | 'sender' | 'signal'> & {
  heloName: string | undefined
  logins: { mailbox: Credentials; via: Credentials | undefined }
  /** Called as each phase begins, with what is known so far. */
  onPhase(phase: Phase, soFar: Delivery): void
}

/** The rest of the time is for the message, and a server that hangs is named sooner. */
const shareOfLogin = 0.4

/** Never rejects. */
export async function deliver(args: SendTestArguments, options: DeliveryOptions): Promise<Delivery> {
  const { runtime, sender, logins, onPhase } = options
  const { address, mailbox, via, timeoutMs } = args
  const endMs = runtime.monotonicMs() + timeoutMs
  const message = createMessage(runtime, { from: sender, to: address, user: mailbox.user, timeoutMs })
  const inMailbox = ({ outcome, detail }: Pick<Delivery, 'outcome' | 'detail'>) => ({
    outcome,
    detail: { ...detail, port: mailbox.service.target.port ?? 0 },
  })
  const begun: Delivery = { id: message.id, outcome: 'not_run', detail: {}, times: {}, stages: [] }

  onPhase('login', begun)
  let before: Contents | undefined
  const reading = { ...options, login: logins.mailbox }
  const onContents = (contents: Contents) => {
    before = contents
  }
  const login = await checkService(mailbox.service, {
    ...reading,
    onContents,
    deadlineMs: timeoutMs * shareOfLogin,
  })
  const loggedIn = { ...begun, times: { login: login.ms } }
  if (login.outcome !== 'ok') return { ...loggedIn, ...inMailbox(login) }

  onPhase('send', loggedIn)
  const sendStartMs = runtime.monotonicMs()
  const { lookupMs, ...sending } = await send(args, message, endMs - sendStartMs, options)
  const sentMs = runtime.monotonicMs()
  const times = {
    ...loggedIn.times,
    send: sentMs - sendStartMs,
    ...(lookupMs !== undefined && { lookup: lookupMs }),
  }
  const sent = { ...loggedIn, ...sending, times }
  if (sent.outcome !== 'ok') return sent

  onPhase('delivery', sent)
  const relay = via?.user === undefined ? {} : { relay: via.service.target.host ?? '' }
  const detail = { ...sent.detail, ...relay }
  try {
    const looking = { ...reading, before, recipient: address, claim: message.claim }
    const found = await awaitMessage(mailbox.service, looking, endMs)
    const arrival = message.arrival()
    if (found === 'unfinished')
      return { ...sent, outcome: 'not_run', detail: { ...detail, ...searchDoubts.unfinished } }
    if (found === 'missing' || arrival === undefined) {
      const instead = uncountedDetail({ uncounted: message.uncounted() })
      return { ...sent, outcome: 'timeout', detail: { ...detail, ...instead } }
    }
    if (arrival.bounce)
      return { ...sent, outcome: 'bounced', detail: { ...bounceDetail(arrival.bounce), ...relay } }
    const delivery = Math.max(0, found.at.monotonicMs - sentMs)
    return {
      ...sent,
      times: { ...times, delivery },
      arrival: { raw: arrival.raw, spamFolder: found.spamFolder },
    }
  } catch (error) {
    return { ...sent, ...inMailbox(failureOf(error)) }
  }
}

const tlsModes = {
  opportunistic: 'opportunistic',
  required: 'required',
  starttls: 'required',
  implicit: 'implicit',
  none: 'never',
} as const

async function send(
  { address, via }: SendTestArguments,
  message: TestMessage,
  deadlineMs: number,
  { runtime, resolver, admit, signal, sender, heloName, logins }: DeliveryOptions,
): Promise<Pick<Delivery, 'outcome' | 'detail' | 'stages'> & { lookupMs?: number }> {
  const startMs = runtime.monotonicMs()
  const {
    host,
    port = smtpPort,
    tls = 'opportunistic',
    verify_tls,
    ca,
    legacy_tls,
  } = via?.service.target ?? {}
  const session = {
    runtime,
    resolver,
    admit,
    signal,
    deadlineMs,
    port,
    tls: tlsModes[tls],
    verify: verify_tls,
    ca,
    legacy_tls,
    auth: logins.via,
    heloName,
    envelope: { from: sender, to: address },
    dsn: { envid: envelopeId(message.id), notify: ['FAILURE'] },
    message: Buffer.from(message.text),
  } as const
  try {
    const done = await (host === undefined ? submitByMx(session) : submitMail({ ...session, host }))
    const server_words = bounded(formatResponse(done.reply))
    const detail = { server_words, ...serverAt(done), ...preferredMxOf(done.attempts.at(-1)) }
    return { outcome: 'ok', detail, stages: done.stages, lookupMs: done.startedAtMonotonicMs - startMs }
  } catch (error) {
    // There was no response to the final dot, so the message may be on its way.
    if (error instanceof DialogueFailure && error.acceptedUnknown)
      return { outcome: 'ok', detail: detailOf(error), stages: error.stages }
    const { outcome, detail, stages, permanent } = failureOf(error)
    if (logins.via === undefined) return { outcome, detail, stages }
    // After a login, a rejection by policy is about the account, not about this machine.
    const isUsers = outcome === 'blocked' && stages.some(({ name }) => name === 'auth')
    const ofAccount = isUsers ? (permanent ? 'refused' : 'deferred') : outcome
    return { outcome: ofAccount, detail: { ...detail, direction: 'outgoing' }, stages }
  }
}
