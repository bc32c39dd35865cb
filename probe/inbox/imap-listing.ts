/** Lists the new messages of the open folder. Some servers refuse SEARCH, or answer it from an old index. */
import type { FetchMessageObject, ImapFlow, MailboxObject } from 'imapflow'

/** `through`: the highest UID that the listing covers. `hasMore`: the next one continues it. */
export type Listing = { uids: number[]; through?: number; hasMore?: true }

const fetchedMax = 5000
const alwaysRead = 3
/** What lies behind this many messages is from before the probe's tests. */
const firstMax = 100_000

/** The server adds lines without a UID when another client, such as another probe, has changed a flag. */
const hasUid = ({ uid }: FetchMessageObject): boolean => Number.isInteger(uid)

/** For a folder of which nothing is known yet. It goes back from the newest message, in growing steps. */
export async function listSince(client: ImapFlow, folder: MailboxObject, sinceMs: number): Promise<Listing> {
  // Makes the server announce what has arrived since the folder was opened.
  await client.noop()
  const uids: number[] = []
  let through = 0
  let last = folder.exists
  while (last > 0 && uids.length < firstMax) {
    const first = Math.max(1, last - (through === 0 ? 100 : fetchedMax) + 1)
    const range = `${first}:${last}`
    last = first - 1
    const page = (await client.fetchAll(range, { uid: true, internalDate: true })).filter(hasUid)
    // The newest are read whatever their date, because either clock may be wrong.
    const recent = page.filter(
      ({ seq, internalDate }) =>
        seq > folder.exists - alwaysRead || new Date(internalDate ?? sinceMs).getTime() >= sinceMs,
    )
    uids.push(...recent.map(({ uid }) => uid))
    through = Math.max(through, ...page.map(({ uid }) => uid))
    if (recent.length <= alwaysRead) break
  }
  return { uids, through }
}

/** `isExact`: do not rely on SEARCH. */
export async function listAfter(
  client: ImapFlow,
  folder: MailboxObject,
  lastUid: number,
  isExact: boolean,
): Promise<Listing> {
  const through = lastUid + fetchedMax
  if (folder.exists > fetchedMax && folder.uidNext > through + 1)
    return { uids: await fetchUids(client, `${lastUid + 1}:${through}`), through, hasMore: true }
  const range = `${lastUid + 1}:*`
  const found = !isExact && (await client.search({ uid: range }, { uid: true }))
  if (Array.isArray(found)) return { uids: found }
  if (folder.exists === 0) return { uids: [] }
  try {
    return { uids: await fetchUids(client, range) }
  } catch (error) {
    // Some servers reject an empty range.
    if (!client.usable || folder.uidNext > lastUid + 1) throw error
    return { uids: [] }
  }
}

export const fetchUids = async (client: ImapFlow, range: string): Promise<number[]> =>
  (await client.fetchAll(range, { uid: true }, { uid: true })).filter(hasUid).map(({ uid }) => uid)

/** Only a hint, because a forwarder may have changed the subject. */
export async function searchBySubject(client: ImapFlow, uid?: string): Promise<number[]> {
  const found = await client.search(
    { subject: 'Mailscout', deleted: false, ...(uid && { uid }) },
    { uid: true },
  )
  return Array.isArray(found) ? found : []
}
