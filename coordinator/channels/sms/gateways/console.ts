/**
 * Prints messages on the terminal instead of sending them. In the demo, where somebody is watching, they
 * count as accepted. Otherwise they count as rejected, so the notification is retried.
 */
import { printable } from '../../../../common/printable.ts'
import type { KindOf } from './kind.ts'
import { Rejection } from './rejection.ts'

/** Fits a terminal of 80 columns. */
const lineWidth = 64
/** How many references are remembered, so that a retried notification is printed only once. */
const printedMax = 10_000

export const consoleKind: KindOf<Record<never, never>> = {
  fields: {},
  create({ name, kind }, { write, isDemo }) {
    const printed = new Set<string>()
    return {
      name,
      kind,
      // Whoever reads the log could acknowledge with a link.
      ...(!isDemo && { links: false }),
      async send({ to, text, reference }) {
        if (isDemo || !printed.has(reference)) {
          write(`\n${frame(`SMS to ${to}`, wrap(text), `reference ${reference}`).join('\n')}\n\n`)
        }
        if (isDemo) return { said: 'printed on the terminal' }
        const [oldest] = printed
        if (printed.size >= printedMax && oldest !== undefined) printed.delete(oldest)
        printed.add(reference)
        throw new Rejection('missing', 'it only prints messages and cannot reach a phone')
      },
    }
  },
}

function frame(head: string, lines: string[], foot: string): string[] {
  const rule = (left: string, label: string, right: string) =>
    `${left}─ ${printable(label)} `.padEnd(lineWidth + 3, '─') + right
  return [rule('┌', head, '┐'), ...lines.map((line) => `│ ${line.padEnd(lineWidth)} │`), rule('└', foot, '┘')]
}

/** Breaks at blanks, and inside a word only where it is longer than a line. */
function wrap(text: string): string[] {
  const pieces = new RegExp(`(?=\\S)(.{1,${lineWidth}})(?:\\s+|$)|(\\S{${lineWidth}})`, 'g')
  return text
    .split('\n')
    .flatMap((line) => [...printable(line).matchAll(pieces)].map((match) => match[1] ?? match[2] ?? ''))
}
