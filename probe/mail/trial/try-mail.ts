/** Tests mail settings before a probe relies on them: receiving, sending, and delivery between them. */
import { secondMs } from '../../../common/durations.ts'
import { isMailscoutError } from '../../../common/errors.ts'
import { domainOf } from '../../../common/mail/headers.ts'
import { printable } from '../../../common/printable.ts'
import { sleep } from '../../../common/runtime.ts'
import { resolveMailHosts } from '../../../common/smtp/mx.ts'
import { type MailTrial, mailDetailMax, notTested } from '../../../common/wire/probe-mail.ts'
import type { ProbeConfig } from '../../config.ts'
import { sendByRelay, sendDirectly } from './send.ts'
import { explained, StepError } from './step-error.ts'
import { beginTrial, type Receiver, type Trial, type TrialParts } from './trial.ts'

type Step = MailTrial['steps'][number]
/** What a step that has passed saw, or why it was skipped. */
type Found = string | { skipped: string }

const deliveryMsMax = 30 * secondMs
const lookEveryMs = 250

/** Never rejects, and stops at the first step that fails. */
export async function tryMail(config: ProbeConfig, parts: TrialParts): Promise<MailTrial> {
  const { inbox, relay, returnAddress } = config
  if (inbox === undefined || returnAddress === undefined) return { ok: true, steps: [] }
  const trial = beginTrial(returnAddress, config, parts)
  const steps: Step[] = []
  const step = async (name: Step['name'], work: () => Promise<Found>) => {
    if (steps.every(({ ok }) => ok)) steps.push(await runStep(name, work))
  }
  let receiver: Receiver | undefined
  if (inbox.kind === 'imap') {
    await step('mailbox', async () => {
      const { openMailbox } = await import('./mailbox.ts')
      receiver = await openMailbox(inbox, trial)
      return `Logged in to ${inbox.host} and opened ${inbox.mailbox}.`
    })
  } else {
    await step('listener', async () => {
      receiver = await listen(trial)
      return 'The probe listens on port 25.'
    })
    await step('mx', () => findMx(trial))
  }
  if (relay === undefined) await step('port_25', () => checkPort25(trial))
  else await step('relay', () => sendByRelay(relay, trial))
  await step('delivery', async () => {
    if (relay === undefined) await sendDirectly(trial, inbox.kind === 'smtp')
    return await awaitMessage(receiver, inbox.kind === 'imap' ? inbox.mailbox : undefined, trial)
  })
  await receiver?.close()
  return { ok: steps.every(({ ok }) => ok), steps }
}

async function runStep(name: Step['name'], work: () => Promise<Found>): Promise<Step> {
  const bounded = (detail: string) => printable(detail).slice(0, mailDetailMax)
  try {
    const found = await work()
    if (typeof found === 'string') return { name, ok: true, detail: bounded(found) }
    return { name, ok: true, detail: found.skipped, reason_code: notTested }
  } catch (error) {
    const reason_code = error instanceof StepError ? error.reasonCode : undefined
    return { name, ok: false, detail: bounded(explained(error)), ...(reason_code && { reason_code }) }
  }
}

async function listen({ listener, address, id }: Trial): Promise<Receiver> {
  let hasArrived = false
  const inbox = listener.inboxFor(address, async ({ raw }) => {
    if (!raw.includes(id)) return 'not_ours'
    hasArrived = true
    return 'recorded'
  })
  await inbox.start()
  return { hasMessage: async () => hasArrived, close: inbox.stop }
}

async function findMx({ address, guard, runtime, lookUp }: Trial): Promise<string> {
  const domain = domainOf(address)
  try {
    const hosts = await lookUp(resolveMailHosts(domain, guard.resolver, runtime, { needsMx: true }))
    return `Mail for ${domain} goes to ${hosts.map(({ host }) => host).join(', ')}.`
  } catch (error) {
    if (!isMailscoutError(error) || error.code === 'DNS_UNAVAILABLE') throw error
    throw new StepError(`${error.message} Publish an MX record for ${domain} that leads to this probe.`)
  }
}

/** A message to the probe's own address may never leave the host, and so says nothing about this. */
async function checkPort25({ tryPort25, stepMs }: Trial): Promise<Found> {
  const { state, servers = [] } = (await tryPort25?.(stepMs())) ?? {}
  if (state === 'open') return 'Outbound port 25 is open.'
  if (state !== 'blocked') return { skipped: 'Not tested, because no other mail server is known yet.' }
  throw new StepError(
    `Outbound port 25 seems blocked: no connection to ${servers.join(', ') || 'any monitored server'}. ` +
      'Send through a mail account, or ask the hosting provider to open the port.',
  )
}

async function awaitMessage(
  receiver: Receiver | undefined,
  mailbox: string | undefined,
  { runtime, signal, address, endMs }: Trial,
): Promise<string> {
  const startMs = runtime.monotonicMs()
  const waitedS = () => (runtime.monotonicMs() - startMs) / 1000
  do {
    if (await receiver?.hasMessage()) return `The message arrived after ${waitedS().toFixed(1)} s.`
    await sleep(runtime, lookEveryMs, signal)
  } while (runtime.monotonicMs() < Math.min(endMs, startMs + deliveryMsMax))
  const advice =
    mailbox === undefined
      ? `the MX of ${domainOf(address)} is this probe, and that inbound port 25 is open`
      : `${address} is the address of this mailbox, and look in its spam folder`
  throw new StepError(
    `The message did not reach ${mailbox ?? 'the probe'} within ${Math.floor(waitedS())} s. ` +
      `Check that ${advice}.`,
  )
}
