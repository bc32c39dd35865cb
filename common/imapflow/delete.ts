/** Permanently deletes messages, as common/imap/remove.ts does for our own client. */
import type { ImapFlow } from 'imapflow'
import { supports } from './client.ts'

/** Caches Gmail's trash folder per connection, because listing all folders for each message would be slow. */
const trashes = new WeakMap<ImapFlow, string | undefined>()

/**
 * `uids` refer to the open folder, which is open again afterwards. In Gmail an expunged message only loses a
 * label and stays in "All Mail", unless it is in the trash.
 */
export async function deleteMessages(
  client: ImapFlow,
  uids: readonly number[],
): Promise<'in_place' | 'through_trash' | 'refused'> {
  const folder = client.mailbox === false ? undefined : client.mailbox.path
  const trash = client.capabilities.has('X-GM-EXT-1') ? await trashOf(client) : undefined
  if (trash === undefined || trash === folder) return (await expunge(client, uids)) ? 'in_place' : 'refused'
  const moved = await client.messageMove(uids.join(','), trash, { uid: true })
  if (!moved || !folder) return (await expunge(client, uids)) ? 'in_place' : 'refused'
  // Without their new UIDs they stay in the trash, which Gmail empties after 30 days.
  const inTrash = [...(moved.uidMap?.values() ?? [])]
  if (inTrash.length === 0) return 'in_place'
  if ((await client.mailboxOpen(trash)).uidValidity === moved.uidValidity) await expunge(client, inTrash)
  await client.mailboxOpen(folder)
  return 'through_trash'
}

async function trashOf(client: ImapFlow): Promise<string | undefined> {
  // Trust only the \Trash flag, because any label could be named "Trash".
  if (!trashes.has(client))
    trashes.set(client, (await client.list()).find(({ flags }) => flags.has('\\Trash'))?.path)
  return trashes.get(client)
}

/** Without UID EXPUNGE (RFC 4315), only flags them: EXPUNGE would also remove what a user flagged. */
const expunge = (client: ImapFlow, uids: readonly number[]): Promise<boolean> =>
  supports(client, 'UIDPLUS')
    ? client.messageDelete(uids.join(','), { uid: true })
    : client.messageFlagsAdd(uids.join(','), ['\\Deleted'], { uid: true })
