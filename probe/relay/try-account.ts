/** Tests a mail account before a probe relies on it: the mailbox, the relay, and delivery between them. */

import type { ImapFlow } from 'imapflow'
import { isUnknownAuthority } from '../../common/dialogue/certificate.ts'
import { credentialsOf } from '../../common/dialogue/credentials.ts'
import { errorMessage } from '../../common/errors.ts'
import { imapMessage, within } from '../../common/imapflow/client.ts'
import { deleteMessages } from '../../common/imapflow/delete.ts'
import { domainOf, header, mailDate } from '../../common/mail/headers.ts'
import type { AccessTokens } from '../../common/oauth.ts'
import type { ReasonCode } from '../../common/reason-codes.ts'
import { type Runtime, sleep, uuidv7 } from '../../common/runtime.ts'
import type { ProbeConfig } from '../config.ts'
import { createClient } from '../inbox/imap-client.ts'
import { submitToRelay } from './submit.ts'

export type AccountStep = {
  name: 'mailbox' | 'relay' | 'delivery'
  ok: boolean
  detail: string
  reason_code?: ReasonCode
}
export type AccountTest = { ok: boolean; steps: AccountStep[] }

const stepMsMax = 15_000
const deliveryMsMax = 30_000
const lookEveryMs = 500

class StepError extends Error {
  readonly reasonCode: ReasonCode | undefined

  constructor(message: string, reasonCode: ReasonCode | undefined) {
    super(message)
    this.reasonCode = reasonCode
  }
}

function failed(name: AccountStep['name'], error: unknown): AccountStep {
  const reason_code = error instanceof StepError ? error.reasonCode : undefined
  return { name, ok: false, detail: errorMessage(error), ...(reason_code && { reason_code }) }
}

/** `tokens` are for an account with OAuth. Never rejects, and stops at the first step that fails. */
export async function tryAccount(
  { inbox, relay, returnAddress }: Pick<ProbeConfig, 'inbox' | 'relay' | 'returnAddress'>,
  runtime: Runtime,
  tokens?: AccessTokens,
): Promise<AccountTest> {
  const steps: AccountStep[] = []
  const step = async (name: AccountStep['name'], work: () => Promise<string>) => {
    if (steps.some(({ ok }) => !ok)) return
    const passed = (detail: string) => ({ name, ok: true, detail })
    steps.push(await work().then(passed, (error) => failed(name, error)))
  }
  if (inbox?.kind !== 'imap' || relay === undefined || returnAddress === undefined)
    return { ok: false, steps: [{ name: 'mailbox', ok: false, detail: 'A mailbox and a relay are needed.' }] }

  let token: string | undefined
  try {
    // A permission that was granted since the last test is only in a new token.
    tokens?.forget()
    token = (await tokens?.current())?.text
  } catch (error) {
    return { ok: false, steps: [failed('mailbox', error)] }
  }
  const client = createClient(inbox, token)
  client.on('error', () => {})
  const imap = <T>(work: Promise<T>): Promise<T> =>
    within(runtime, stepMsMax, client, work).catch((error: NodeJS.ErrnoException) => {
      // Node's own message recommends a command-line option.
      if (isUnknownAuthority(error.code))
        throw new StepError(
          `${inbox.host}: its certificate is from an unknown authority.`,
          'unknown_authority',
        )
      throw new Error(`${inbox.host}: ${imapMessage(error)}`)
    })
  const id = uuidv7(runtime)
  let firstUid = 1
  await step('mailbox', async () => {
    await imap(client.connect())
    firstUid = (await imap(client.mailboxOpen(inbox.mailbox))).uidNext ?? 1
    return `Logged in to ${inbox.host} and opened ${inbox.mailbox}.`
  })
  await step('relay', async () => {
    const message = { from: returnAddress, to: returnAddress, text: messageOf(id, returnAddress, runtime) }
    const credentials = async () =>
      relay.login && credentialsOf(relay.login, token ?? relay.login.password ?? '')
    const how = { runtime, credentials, budgetMs: stepMsMax, signal: new AbortController().signal }
    const sent = await submitToRelay(relay, message, how)
    if (!sent.ok) throw new StepError(`${relay.host}: ${sent.response}`, sent.reasonCode)
    return `${relay.host} accepted a message to ${returnAddress}.`
  })
  await step('delivery', async () => {
    const startMs = runtime.monotonicMs()
    while (runtime.monotonicMs() < startMs + deliveryMsMax) {
      if (await imap(removeMessage(client, firstUid, id)))
        return `The message arrived after ${((runtime.monotonicMs() - startMs) / 1000).toFixed(1)} s.`
      await sleep(runtime, lookEveryMs)
    }
    throw new Error(
      `The message did not reach ${inbox.mailbox} within ${deliveryMsMax / 1000} s. Check that ` +
        `${returnAddress} is the address of this mailbox, and look in its spam folder.`,
    )
  })
  if (client.usable) await imap(client.logout()).catch(() => {})
  client.close()
  return { ok: steps.every(({ ok }) => ok), steps }
}

/** Reads subjects instead of searching, because some providers index new mail only after a while. */
async function removeMessage(client: ImapFlow, firstUid: number, id: string): Promise<boolean> {
  await client.noop()
  if (client.mailbox === false || client.mailbox.exists === 0) return false
  const messages = await client.fetchAll(`${firstUid}:*`, { envelope: true }, { uid: true })
  const found = messages.find(({ envelope }) => envelope?.subject?.includes(id))
  if (found === undefined) return false
  await deleteMessages(client, [found.uid])
  return true
}

const messageOf = (id: string, address: string, runtime: Runtime): string =>
  [
    header('Date', mailDate(runtime.wallMs())),
    header('From', `Mailscout <${address}>`),
    header('To', address),
    header('Subject', `Mailscout account test ${id}`),
    header('Message-ID', `<${id}@${domainOf(address)}>`),
    header('Auto-Submitted', 'auto-generated'),
    '\r\nMailscout sent this to check that it can use this account. You can delete it.\r\n',
  ].join('')
