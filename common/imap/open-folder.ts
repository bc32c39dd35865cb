import { encodeFolder, findFolder, listedFolders, personalPrefix } from './folders.ts'
import { textIn } from './reply.ts'
import { type ImapSession, isRefused } from './session.ts'

export type OpenFolder = {
  /** In the server's encoding. */
  name: string
  messages: number
  /** UIDVALIDITY: UIDs are valid only as long as this stays the same. */
  validity: string | undefined
  /** Messages that arrive from now on have at least this UID. */
  uidNext: number | undefined
}

type Command = 'EXAMINE' | 'SELECT'

/** Tries the name as typed first. Only after a rejection does it send ID and look the folder up. */
export async function openFolder(session: ImapSession, how: Command, typed: string): Promise<OpenFolder> {
  const isInbox = typed.toUpperCase() === 'INBOX'
  // Only IMAP4rev2 has names in UTF-8.
  const isUtf8 = session.offers('IMAP4REV2') && !session.offers('IMAP4REV1')
  const name = isInbox ? 'INBOX' : isUtf8 ? typed : encodeFolder(typed)
  try {
    return await openNamed(session, how, name)
  } catch (error) {
    if (!isRefused(error)) throw error
    const orFirst = (): never => {
      throw error
    }
    const hasIdentified = await session
      .learnCapabilities()
      .then(() => session.identify())
      .catch(orFirst)
    const found = isInbox ? name : await lookUp(session, typed, name).catch(orFirst)
    if (found === name && !hasIdentified) throw error
    return await openNamed(session, how, found)
  }
}

/** `name` must be in the server's encoding. */
export async function openNamed(session: ImapSession, how: Command, name: string): Promise<OpenFolder> {
  const data = await session.command(how, name)
  const uidNext = textIn(data, /\[UIDNEXT (\d+)\]/i)
  return {
    name,
    messages: Number(textIn(data, /^\* (\d+) EXISTS/i) ?? 0),
    validity: textIn(data, /\[UIDVALIDITY (\d+)\]/i),
    uidNext: uidNext === undefined ? undefined : Number(uidNext),
  }
}

async function lookUp(session: ImapSession, typed: string, encoded: string): Promise<string> {
  const hasNamespaces = session.offers('NAMESPACE') || session.offers('IMAP4REV2')
  const prefix = hasNamespaces ? personalPrefix(await session.optional('NAMESPACE')) : ''
  const listed = listedFolders(await session.optional('LIST "" "*"'))
  // A folder may be hidden from the list.
  return findFolder(typed, listed, prefix) ?? (encoded.startsWith(prefix) ? encoded : prefix + encoded)
}
