/** Structured logs, one JSON object a line. The redaction is a second guard: no secret should get here. */
import { type DestinationStream, type Logger, type LoggerOptions, pino } from 'pino'

export type { Logger } from 'pino'

// If the reader of the log is gone, lines are lost but the process goes on.
process.stdout.on('error', () => {})

/** Decides whether a line is written. */
export type LogFilter = NonNullable<NonNullable<LoggerOptions['hooks']>['logMethod']>

export function createLogger(
  part: string,
  level: string,
  filter?: LogFilter,
  // Not pino's own writer: once nobody reads, it tries for ever to write its last lines, and the process
  // never ends.
  destination: DestinationStream = process.stdout,
): Logger {
  return pino(
    {
      base: { part },
      level,
      ...(filter && { hooks: { logMethod: filter } }),
      timestamp: pino.stdTimeFunctions.isoTime,
      formatters: { level: (label) => ({ level: label }) },
      redact: {
        paths: [
          '*.password',
          '*.authorization',
          '*.token',
          '*.enrolment_token',
          'authorization',
          'token',
          'password',
        ],
      },
    },
    destination,
  )
}

export const silentLogger: Logger = pino({ level: 'silent' })
