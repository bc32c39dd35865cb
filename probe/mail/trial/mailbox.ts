/** The IMAP session of a trial. */
import type { ImapFlow } from 'imapflow'
import { imapMessage, tlsReasonOf, within } from '../../../common/imapflow/client.ts'
import { deleteMessages } from '../../../common/imapflow/delete.ts'
import { allowedAddress } from '../../inbox/allowed-address.ts'
import { createClient } from '../../inbox/imap-client.ts'
import { isRefusal } from '../../inbox/oauth.ts'
import type { InboxConfig } from '../../inbox/setting.ts'
import { loginRefused, noConnection, StepError } from './step-error.ts'
import type { Receiver, Trial } from './trial.ts'

type Mailbox = Extract<InboxConfig, { kind: 'imap' }>

const logoutMs = 1000

export async function openMailbox(inbox: Mailbox, trial: Trial): Promise<Receiver> {
  const { runtime, id, dnsServers } = trial
  const address = inbox.guard && (await trial.lookUp(allowedAddress(inbox, inbox.guard, 0)))
  const { password = '', isToken } = (await trial.credentials()) ?? {}
  const client = createClient(
    { ...inbox, dnsServers, password, ...(address && { address }) },
    isToken ? password : undefined,
  )
  client.on('error', () => {})
  const imap = <T>(work: Promise<T>): Promise<T> =>
    within(runtime, trial.stepMs(), client, work).catch((error: NodeJS.ErrnoException) => {
      const hasAnswered = client.stats().received > 0
      client.close()
      throw errorOf(inbox, error, hasAnswered)
    })
  await imap(client.connect())
  const firstUid = (await imap(client.mailboxOpen(inbox.mailbox))).uidNext ?? 1
  return {
    hasMessage: () => imap(removeMessage(client, firstUid, id)),
    async close() {
      if (client.usable) await within(runtime, logoutMs, client, client.logout()).catch(() => {})
      client.close()
    },
  }
}

function errorOf(inbox: Mailbox, error: NodeJS.ErrnoException, hasAnswered: boolean): Error {
  if (isRefusal(error)) return loginRefused(inbox, imapMessage(error))
  const isSilent = !hasAnswered && error.code === undefined
  if (isSilent || error.syscall === 'connect') return noConnection(inbox, imapMessage(error))
  return new StepError(`${inbox.host}: ${imapMessage(error)}`, tlsReasonOf(error))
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
