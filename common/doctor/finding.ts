/** The results of `explain` and `doctor`, formatted for a terminal. */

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

/** Never reword these: `doctor` reads them in the output of an installed responder of any version. */
const marks: Record<Finding['kind'], string> = { ok: 'ok   ', fault: 'FAULT', note: 'note ' }

export const findingLines = ({ kind, found, advice }: Finding): string =>
  `${marks[kind]}  ${shown(found)}\n${advice === undefined ? '' : `       → ${shown(advice)}\n`}`

const shown = (text: string): string => printable(text.replace(/\n\s*/g, '\n         '))

/** Strips control characters from untrusted text, because a terminal would interpret them. Keeps newlines. */
export const printable = (text: string): string => text.replace(/[^\P{Cc}\n]+/gu, ' ')
