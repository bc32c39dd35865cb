import { anchor, blocks, code, table } from '../../markdown.ts'
import { type CauseRow, type CauseRows, doubts, ofProbes, seenByReporter, seenByTests } from './cause-help.ts'

/** Each row with all the codes that lead to it. */
export function rowsOf(help: CauseRows<string>): (CauseRow & { codes: string[] })[] {
  const entries = Object.entries(help)
  return entries.flatMap(([name, row]) => {
    if (typeof row === 'string') return []
    return { ...row, codes: [name, ...entries.flatMap(([other, to]) => (to === name ? other : []))] }
  })
}

const tableOf = (help: CauseRows<string>): string =>
  table(
    ['the message says', 'what to check'],
    rowsOf(help).map(({ codes, words, check }) => [
      codes.map((name) => anchor(`cause-${name}`)).join('') + (words.map(code).join(', ') || 'anything else'),
      check,
    ]),
  )

export const render = (): string =>
  blocks(
    tableOf(seenByTests),
    '### Causes that the reporter finds',
    'With the [reporter](../testing/reporter.md) on your server, the alert says what became of the message.',
    tableOf(seenByReporter),
    "### Causes on Mailscout's side",
    'These causes do not show whether your mail works.',
    tableOf({ ...ofProbes, ...doubts }),
  )
