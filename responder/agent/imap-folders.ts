/** Which of an IMAP server's folders hold spam and sent copies. Pure. */
import { listedFolders } from '../../common/imap/folders.ts'
import type { ImapData } from '../../common/imap/reply.ts'

/** Uses the special-use attribute (RFC 6154), or else the usual name. Names are as the server lists them. */
export function foldersIn(data: readonly ImapData[]): Record<'junk' | 'sent', string | undefined> {
  const folders = listedFolders(data)
  const find = (mark: RegExp, usual: RegExp) =>
    (
      folders.find(({ marks }) => mark.test(marks)) ??
      folders.find(({ name }) => usual.test(name.replace(/^INBOX[./]/i, '')))
    )?.name
  return {
    junk: find(/\\Junk\b/i, /^(junk([ -]e-?mail)?|spam)$/i),
    sent: find(/\\Sent\b/i, /^sent( items| mail| messages)?$/i),
  }
}
