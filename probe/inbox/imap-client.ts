/** The IMAP client for the return mailbox: its size limit and reconnect back-off. */
import type { ImapFlow } from 'imapflow'
import { createImapClient, type ImapAccount } from '../../common/imapflow/client.ts'
import { type Runtime, randomFraction } from '../../common/runtime.ts'
import { rawBytesMax } from './inbox.ts'
import { isRefusal } from './oauth.ts'

const backoffMsMax = 60_000
/** Providers lock accounts that fail to log in too often. */
const backoffAfterRefusalMs = 5 * 60_000

export const createClient = (account: ImapAccount, accessToken?: string): ImapFlow =>
  createImapClient(account, { accessToken, messageBytesMax: rawBytesMax })

/** Doubles from 1 s up to a minute. Half of it is jitter, so that probes do not all reconnect at once. */
export function backoffMs(failures: number, error: unknown, runtime: Pick<Runtime, 'randomBytes'>): number {
  const wholeMs = isRefusal(error)
    ? backoffAfterRefusalMs
    : Math.min(backoffMsMax, 1000 * 2 ** Math.min(failures - 1, 16))
  return wholeMs * (0.5 + randomFraction(runtime) / 2)
}
