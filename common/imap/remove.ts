/** Permanently deletes the given messages, and no others. */
import { listedFolders } from './folders.ts'
import { openNamed } from './open-folder.ts'
import { textIn } from './reply.ts'
import type { ImapSession } from './session.ts'

/**
 * `uids` refer to the folder that is open by SELECT. Afterwards another folder may be open.
 *
 * At Gmail an expunged message only loses a label and stays in "All Mail", unless it is in the trash, so it
 * is moved there first.
 */
export async function removeMessages(session: ImapSession, uids: readonly number[]): Promise<void> {
  if (uids.length === 0) return
  await session.learnCapabilities()
  const trash = session.offers('X-GM-EXT-1') ? await trashOf(session) : undefined
  const moved = trash === undefined ? [] : await session.optional(`UID MOVE ${uids.join(',')}`, trash)
  if (trash === undefined || moved.length === 0) return await expunge(session, uids.join(','))
  // If their new UIDs are unknown, the messages stay in the trash, which Gmail empties after 30 days.
  const [validity, inTrash] = textIn(moved, /\[COPYUID (\d+ \S+ [\d:,]+)\]/i)?.split(/ \S+ /) ?? []
  if (inTrash !== undefined && (await openNamed(session, 'SELECT', trash)).validity === validity)
    await expunge(session, inTrash)
}

/** Found by its attribute, because the name depends on the account's language. */
const trashOf = async (session: ImapSession): Promise<string | undefined> =>
  listedFolders(await session.optional('LIST "" "*"')).find(({ marks }) => /\\Trash\b/i.test(marks))?.name

/** Without UID EXPUNGE (RFC 4315) messages are just flagged: EXPUNGE would delete what a user flagged. */
async function expunge(session: ImapSession, set: string): Promise<void> {
  await session.command(`UID STORE ${set} +FLAGS.SILENT (\\Deleted)`)
  if (session.supports('UIDPLUS')) await session.command(`UID EXPUNGE ${set}`)
}
