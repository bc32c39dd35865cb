/** The folders into which filters put mail: every spam folder, and one named after an address's tag. Pure. */
import { tagOf } from '../mail/plus-address.ts'
import { decodeFolder, type ListedFolder } from './folders.ts'

export type FilterFolder = { name: string; isSpam: boolean }

/** Gets a name in lower case, because servers change the case of a tag. */
export type IsTag = (name: string) => boolean

export const isTagOf =
  (address: string | undefined): IsTag =>
  (name) =>
    name === tagOf(address)

/** A filter need not use the folder that has the mark of RFC 6154, and some servers mark none. */
const englishSpamName = /^(junk|spam|bulk)([ _-]?(e-?)?mail)?$/
const otherSpamNames = new Set(
  [
    'quarantine, spamverdacht, unerwünscht, courrier indésirable, indésirables, pourriel, correo no deseado',
    'posta indesiderata, lixo eletrônico, lixo eletrónico, ongewenste e-mail, skräppost, søppelpost',
    'uønsket mail, roskaposti, wiadomości-śmieci, nevyžádaná pošta, levélszemét, спам, нежелательная почта',
    '迷惑メール, 垃圾邮件, 垃圾郵件, 스팸메일함',
  ].flatMap((line) => line.split(', ')),
)

/** A copy there does not show that a message was delivered. */
const ownCopies = /\\(Sent|Drafts|All)\b/i

/** The usual names of the namespaces that hold other people's folders (RFC 2342). */
const othersRoot = /^#?((shared|public)( folders)?|(other )?users?)$/

const isMarked = ({ marks }: ListedFolder): boolean => /\\(Junk|Spam)\b/i.test(marks)

/** Marked spam folders come first. */
export function filterFolders(listed: readonly ListedFolder[], isTag: IsTag): FilterFolder[] {
  const markedFirst = listed.toSorted((a, b) => Number(isMarked(b)) - Number(isMarked(a)))
  return markedFirst.flatMap((folder) => {
    const { name, marks, delimiter } = folder
    const path = decodeFolder(name).normalize().toLowerCase()
    const levels = delimiter === '' ? [path] : path.split(delimiter)
    if (levels.length > 1 && othersRoot.test(levels[0] ?? '')) return []
    // A rule that was written for another delimiter creates `INBOX.tag` as a single level.
    const own = path.replace(/^inbox[./\\]/, '')
    const isSpam = isMarked(folder) || englishSpamName.test(own) || otherSpamNames.has(own)
    const isTagged = (isTag(own) || isTag(levels.at(-1) ?? '')) && !ownCopies.test(marks)
    return isSpam || isTagged ? { name, isSpam } : []
  })
}

/** A server may list a folder that is gone, or only holds others. No message can be hidden in it. */
export const saysNoSuchFolder = (response: string): boolean =>
  /\[NONEXISTENT\]|(n't|not) (exist|selectable)\b|(unknown|no such) (mailbox|folder)/i.test(response)

/**
 * Dovecot lists a folder that another program has created, such as Postfix or maildrop, only after the next
 * login. Hosts change its greeting, but this capability is its own.
 */
export const keepsFolderList = (offers: (capability: string) => boolean): boolean => offers('SNIPPET=FUZZY')

/** The least time between two logins for a new list. */
export const relistMs = 60_000
