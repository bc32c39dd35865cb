/** Sends MAILSCOUT DOWN from the watching thread. The main thread, or its successor, sends the recovery. */
import { write } from 'node:fs'
import { errorMessage } from '../../../common/errors.ts'
import { createLogger, type Logger } from '../../../common/log.ts'
import { systemRuntime as runtime, sleep } from '../../../common/runtime.ts'
import { plainLine } from '../../../common/terminal-log.ts'
import { smsText } from '../../core/notifications/sms/alert-text.ts'
import { detachedSettings } from '../../settings/detached.ts'
import { DirectAlert } from '../self-monitoring/direct-alert.ts'
import { writeOutage } from '../self-monitoring/outage-file.ts'
import type { HangSetup } from './setup.ts'

const stdout = 1
const stderr = 2
const retryCheckMs = 1_000

let printing = Promise.resolve()

/** A thread's `process.stdout` goes through the main thread. A full pipe must not delay the alert. */
function print(descriptor: number, text: string): void {
  printing = printing.then(() => new Promise((resolve) => write(descriptor, text, () => resolve())))
}

/** Returns whether the alert may have arrived. `sinceMs` is by the monotonic clock. */
export async function alertOfHang(
  setup: HangSetup,
  sinceMs: number,
  isBlocked: () => boolean,
): Promise<boolean> {
  const { host, outageFile, exitsOnHang } = setup
  const logger = createLogger('', 'warn', undefined, {
    write: (json) => print(stderr, plainLine(JSON.parse(json))),
  })
  const since_ms = Math.round(sinceMs + runtime.wallMs() - runtime.monotonicMs())
  const alert = {
    type: 'self_down',
    host,
    since_ms,
    problem: { kind: 'blocked', since_ms: sinceMs },
  } as const
  logger.error(smsText(alert))
  let isSent = false
  if (Atomics.load(setup.isAlerted, 0) === 0) {
    const direct = new DirectAlert({ runtime, logger, settings: settingsOf(setup, logger) }, alert)
    isSent = await direct.send()
    // A restart helps more than a retry.
    while (!isSent && !exitsOnHang && isBlocked())
      isSent = await sleep(runtime, retryCheckMs).then(() => direct.send())
    isSent ||= direct.mayHaveArrived
  }
  if (isSent)
    await writeOutage(outageFile, { since_ms, alerted: true }).catch((error: unknown) =>
      logger.warn({ reason: errorMessage(error) }, 'a restart will not be followed by MAILSCOUT UP'),
    )
  if (exitsOnHang) logger.error('ending the process, so that it is restarted')
  await Promise.race([printing, sleep(runtime, retryCheckMs)])
  return isSent
}

const settingsOf = ({ environment, stored, proxyVariables }: HangSetup, logger: Logger) =>
  detachedSettings({
    environment,
    stored,
    proxyVariables,
    logger,
    runtime,
    secretKeys() {
      throw new Error('The settings are decrypted already')
    },
    write: (text) => print(stdout, text),
  })
