/** Converts between folder names as users type them and as IMAP servers encode them. Pure. */
import type { ImapData } from './reply.ts'

/** `name` is in the server's encoding. */
export type ListedFolder = { name: string; marks: string; delimiter: string }

/** Modified UTF-7 (RFC 3501 §5.1.3): `Prüfung` is `Pr&APw-fung`, and `R&D` is `R&-D`. */
export const encodeFolder = (name: string): string =>
  name.replace(/&|[^ -~]+/g, (run) => {
    if (run === '&') return '&-'
    const encoded = Buffer.from(run, 'utf16le').swap16().toString('base64')
    return `&${encoded.replace(/=+$/, '').replaceAll('/', ',')}-`
  })

export const decodeFolder = (name: string): string =>
  name.replace(/&([A-Za-z\d+,]*)-/g, (whole, encoded: string) => {
    if (encoded === '') return '&'
    const bytes = Buffer.from(encoded.replaceAll(',', '/'), 'base64')
    return bytes.length % 2 === 0 ? bytes.swap16().toString('utf16le') : whole
  })

const unquoted = (written: string): string =>
  written.startsWith('"') ? written.slice(1, -1).replace(/\\(.)/g, '$1') : written

const string = '"(?:[^"\\\\]|\\\\.)*"'
const listLine = new RegExp(`^\\* LIST \\(([^)]*)\\) +(\\S+) +(${string}|\\S+)`, 'i')
const namespaceLine = new RegExp(`^\\* NAMESPACE \\(\\((${string}|\\{\\d+\\}) *(${string})?`, 'i')

export const listedFolders = (data: readonly ImapData[]): ListedFolder[] =>
  data.flatMap(({ text, literals }) => {
    const [, marks, delimiter = '', name = ''] = listLine.exec(text) ?? []
    if (marks === undefined || /\\(Noselect|NonExistent)/i.test(marks)) return []
    return {
      name: literals[0]?.toString() ?? unquoted(name),
      marks,
      delimiter: delimiter.startsWith('"') ? unquoted(delimiter) : '',
    }
  })

/** The prefix of the user's own folders, such as `INBOX.`, from the response to NAMESPACE (RFC 2342). */
export function personalPrefix(data: readonly ImapData[]): string {
  const line = data.find(({ text }) => namespaceLine.test(text))
  const [, written = '', between = ''] = namespaceLine.exec(line?.text ?? '') ?? []
  const prefix = written.startsWith('{') ? String(line?.literals[0] ?? '') : unquoted(written)
  const delimiter = unquoted(between)
  return prefix === '' || prefix.endsWith(delimiter) ? prefix : prefix + delimiter
}

/**
 * Finds the server's name for a folder that was typed as a mail client shows it: perhaps without the prefix,
 * with `/` between levels, or in a different case. A name in the server's encoding matches too.
 */
export function findFolder(
  typed: string,
  listed: readonly ListedFolder[],
  prefix: string,
): string | undefined {
  const spellings = ({ name, delimiter }: ListedFolder): string[] => {
    const start = prefix || `INBOX${delimiter}`
    const names = delimiter !== '' && name.startsWith(start) ? [name, name.slice(start.length)] : [name]
    return names
      .flatMap((one) => [one, decodeFolder(one)])
      .flatMap((one) => (delimiter === '' ? one : [one, one.replaceAll(delimiter, '/')]))
  }
  const find = (form: (name: string) => string) =>
    listed.find((folder) => spellings(folder).some((name) => form(name) === form(typed)))?.name
  return find((name) => name.normalize()) ?? find((name) => name.normalize().toLowerCase())
}
