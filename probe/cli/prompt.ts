/** Asks for a password on the terminal, without echo. */
import { createInterface } from 'node:readline'

/** Undefined if there is no terminal, or the user presses Ctrl-C or Ctrl-D. */
export function promptPassword(question: string): Promise<string | undefined> {
  if (!process.stdin.isTTY) return Promise.resolve(undefined)
  // Without an output, readline turns the terminal's echo off and prints none of its own.
  const reader = createInterface({ input: process.stdin, terminal: true, historySize: 0 })
  process.stderr.write(question)
  return new Promise((resolve) => {
    reader.once('line', (line) => {
      resolve(line)
      reader.close()
    })
    reader.once('close', () => {
      process.stderr.write('\n')
      resolve(undefined)
    })
  })
}
