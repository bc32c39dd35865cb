/** The tags and report addresses of DMARC and TLS-RPT records. */
import { ascii } from './records.ts'
import { quoted } from './verdict.ts'

export type Tag = { text: string; name: string; value: string }

/** The tags after the version. Only spaces and tabs are white space: `trim` would hide a no-break space. */
export const tagsOf = (record: string): Tag[] =>
  strictText(record)
    .split(';')
    .slice(1)
    .map((text) => text.trim())
    .filter((text) => text !== '')
    .map((text) => {
      const [name = '', ...value] = text.split('=')
      return { text, name: name.trim(), value: value.join('=').trim() }
    })

/** Escapes what a lenient parser would take for white space. */
export const strictText = (record: string): string => ascii(record.replaceAll('\t', ' '))

export const urisOf = (tags: readonly Tag[], ...names: string[]): string[] =>
  tags
    .filter(({ name }) => names.includes(name))
    .flatMap(({ value }) => value.split(',').map((uri) => uri.trim()))

/** Undefined unless it is a `mailto:` URI of one address, perhaps with DMARC's obsolete size limit. */
export const mailtoDomain = (uri: string): string | undefined =>
  /^mailto:[^\s@:<>"\\]+@([a-z0-9-]+(?:\.[a-z0-9-]+)+)(?:!\d+[kmgt]?)?$/i.exec(uri)?.[1]?.toLowerCase()

export function badUriRemark(uri: string): string {
  const problem = mailtoDomain(`mailto:${uri}`) ? 'lacks "mailto:"' : 'is not a valid address'
  return `No report is sent to ${quoted(uri)}, which ${problem}.`
}

export const badTagRemark = ({ text }: Tag): string => `${quoted(text)} is not a valid tag, and is ignored.`
