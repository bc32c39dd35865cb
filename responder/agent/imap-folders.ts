/** Which of an IMAP server's folders the agent reads besides the inbox. Pure. */
import { filterFolders, isTagOf } from '../../common/imap/filing.ts'
import { listedFolders } from '../../common/imap/folders.ts'
import type { ImapData } from '../../common/imap/reply.ts'
import type { Place } from './mailbox.ts'

/** Uses the special-use attributes (RFC 6154) and the usual names. Names are as the server lists them. */
export function foldersIn(data: readonly ImapData[], address: string): { name: string; place: Place }[] {
  const folders = listedFolders(data)
  const sent =
    folders.find(({ marks }) => /\\Sent\b/i.test(marks)) ??
    folders.find(({ name }) => /^(INBOX[./])?sent( items| mail| messages)?$/i.test(name))
  const filed = filterFolders(folders, isTagOf(address)).map(
    ({ name, isSpam }) => ({ name, place: isSpam ? 'junk' : 'inbox' }) as const,
  )
  return sent === undefined ? filed : [...filed, { name: sent.name, place: 'sent' }]
}
