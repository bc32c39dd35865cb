/** What `explain` and `doctor` have found, as lines for a terminal. */

export type Finding = {
  kind: 'ok' | 'fault' | 'note'
  found: string
  /** What the administrator should do about it. */
  advice?: string
}

export const passed = (found: string): Finding => ({ kind: 'ok', found })
export const failed = (found: string, advice: string): Finding => ({ kind: 'fault', found, advice })
export const remark = (found: string, advice?: string): Finding => ({
  kind: 'note',
  found,
  ...(advice === undefined ? {} : { advice }),
})

const marks: Record<Finding['kind'], string> = { ok: 'ok   ', fault: 'FAULT', note: 'note ' }

export const findingLines = ({ kind, found, advice }: Finding): string =>
  `${marks[kind]}  ${shown(found)}\n${advice === undefined ? '' : `       → ${shown(advice)}\n`}`

const shown = (text: string): string => printable(text.replace(/\n\s*/g, '\n         '))

/** Words of others may hold control characters, and a terminal would obey them. Line ends stay. */
export const printable = (text: string): string => text.replace(/[^\P{Cc}\n]+/gu, ' ')
