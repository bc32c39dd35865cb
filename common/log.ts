/** Structured logs, one JSON object per line. Redaction is only a safety net: no secret should be logged. */
import { type DestinationStream, type Logger, type LoggerOptions, pino } from 'pino'

export type { Logger } from 'pino'

// If the log's reader has exited, lines are lost but the process keeps running.
process.stdout.on('error', () => {})

/** Decides whether a line is written. */
export type LogFilter = NonNullable<NonNullable<LoggerOptions['hooks']>['logMethod']>

export function createLogger(
  part: string,
  level: string,
  filter?: LogFilter,
  // Not pino's own writer, which retries its last lines forever once nobody reads, so that the process never
  // exits.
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
