/** The log of `mailscout serve` and of commands: human-readable lines instead of JSON. */
import { createLogger, type LogFilter, type Logger } from './log.ts'

type Entry = { time: string; level: string; msg?: string; part?: string; err?: { message?: string } }

/** `part` is the prefix of each line, and may be empty. */
export const terminalLogger = (part: string, level: string, filter?: LogFilter): Logger =>
  createLogger(part, level, filter, {
    write: (json) => void process.stdout.write(plainLine(JSON.parse(json))),
  })

export function plainLine({ time, level, msg = '', part, err, ...facts }: Entry): string {
  const reason = err?.message !== undefined && !msg.includes(err.message) ? `: ${err.message}` : ''
  const details = Object.entries(facts).map(([name, value]) => ` ${name}=${JSON.stringify(value)}`)
  const text = `${part ? `${part}: ` : ''}${msg}${reason}${details.join('')}`
  // Messages quote remote servers, which must not move the cursor or forge a line.
  return `${time.slice(0, 19)}Z ${level.padEnd(5)} ${text.replace(/\p{Cc}+/gu, ' ')}\n`
}
