/** The IMAP client for the return mailbox: its size limit, reconnect back-off and capabilities. */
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

/** IMAP4rev2 includes these extensions, so its servers need not list them (RFC 9051, appendix E). */
export function supports(
  { capabilities, enabled }: Pick<ImapFlow, 'capabilities' | 'enabled'>,
  extension: 'IDLE' | 'UIDPLUS',
): boolean {
  const isRev2 = enabled.has('IMAP4REV2') || (capabilities.has('IMAP4rev2') && !capabilities.has('IMAP4rev1'))
  return isRev2 || capabilities.has(extension)
}
