import type { ImapFlow } from 'imapflow'
import type { ListedFolder } from '../imap/folders.ts'

/** The folders that can be opened. The library's guess at a folder's use counts as a mark. */
export async function listFolders(client: ImapFlow): Promise<ListedFolder[]> {
  return (await client.list())
    .map(({ path, flags, specialUse = '', delimiter }) => ({
      name: path,
      marks: [...flags, specialUse].join(' '),
      delimiter: delimiter ?? '',
    }))
    .filter(({ marks }) => !/\\Noselect/i.test(marks))
}
