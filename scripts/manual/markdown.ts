/** The Markdown of the generated lists. */

export const code = (text: string): string => `\`${text}\``

/** A link target that stays when the words of a heading change. */
export const anchor = (id: string): string => `<a id="${id}"></a>`

export const table = (head: readonly string[], rows: readonly (readonly string[])[]): string =>
  [head, head.map(() => '---'), ...rows]
    .map((cells) => `|${cells.map((cell) => cell.replaceAll('|', '\\|')).join('|')}|`)
    .join('\n')

/** Paragraphs, headings and tables, of which the absent are left out. */
export const blocks = (...parts: readonly (string | false | undefined)[]): string =>
  parts.filter(Boolean).join('\n\n')
