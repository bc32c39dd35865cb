/** Sends a trial's message to the return address. */
import { DialogueFailure } from '../../../common/dialogue/failure.ts'
import { domainOf, header, mailDate } from '../../../common/mail/headers.ts'
import { submitByMx } from '../../../common/smtp/submit.ts'
import { adviceByOtherPorts } from '../../doctor/submission-ports.ts'
import { allowedAddress } from '../../inbox/allowed-address.ts'
import type { RelayAccount } from '../../relay/setting.ts'
import { submitToRelay } from '../../relay/submit.ts'
import { loginRefused, noConnection, StepError } from './step-error.ts'
import type { Trial } from './trial.ts'

export async function sendByRelay(relay: RelayAccount, trial: Trial): Promise<string> {
  const { address } = trial
  // The session checks this too, but would report it as a port that cannot be reached.
  if (relay.guard) await trial.lookUp(allowedAddress(relay, relay.guard, 0))
  const message = { from: address, to: address, text: messageOf(trial) }
  const sent = await submitToRelay(relay, message, { ...trial, budgetMs: trial.stepMs() })
  if (sent.ok) return `${relay.host} accepted a message to ${address}.`
  if (sent.smtpStage === 'connect' && sent.reasonCode)
    throw noConnection(relay, sent.response, sent.reasonCode, await tryOtherPorts(relay, trial))
  if (sent.smtpStage === 'auth' && sent.code === 535) throw loginRefused(relay, sent.response)
  throw new StepError(`${relay.host}: ${sent.response}`, sent.reasonCode)
}

async function tryOtherPorts(relay: RelayAccount, trial: Trial): Promise<string | undefined> {
  const { guard, runtime, signal } = trial
  const session = { runtime, signal, login: undefined, sender: '', heloName: await trial.heloName() }
  return await adviceByOtherPorts(relay, { ...guard, ...session, deadlineMs: trial.stepMs() })
}

const behindNat =
  'Some NAT routers keep a host from reaching its own public address: then send through an SMTP server.'

export async function sendDirectly(trial: Trial, isToItself: boolean): Promise<void> {
  const { address, guard, runtime, signal } = trial
  const domain = domainOf(address)
  try {
    await submitByMx({
      ...guard,
      runtime,
      signal,
      heloName: await trial.heloName(),
      envelope: { from: address, to: address },
      message: Buffer.from(messageOf(trial)),
      deadlineMs: trial.stepMs(),
    })
  } catch (error) {
    if (!(error instanceof DialogueFailure)) throw error
    const tried = error.attempts.map((attempt) => attempt.address).join(', ')
    const advice = error.stage === 'connect' ? ', and that port 25 is not blocked' : ''
    const wayOut = error.stage === 'connect' && isToItself ? ` ${behindNat}` : ''
    throw new StepError(
      `The MX of ${domain} (${tried}) did not take the message: ${error.message.replace(/\.$/, '')}. ` +
        `Check that this is the right host${advice}.${wayOut}`,
      error.reasonCode,
    )
  }
}

const messageOf = ({ id, address, runtime }: Trial): string =>
  [
    header('Date', mailDate(runtime.wallMs())),
    header('From', `Mailscout <${address}>`),
    header('To', address),
    header('Subject', `Mailscout account test ${id}`),
    header('Message-ID', `<${id}@${domainOf(address)}>`),
    header('Auto-Submitted', 'auto-generated'),
    '\r\nMailscout sent this to check that it can use this account. You can delete it.\r\n',
  ].join('')
