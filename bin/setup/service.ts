/** The service `mailscout`, as `mailscout setup` stops, changes and starts it. */
import { once } from 'node:events'
import { existsSync, mkdirSync, readFileSync } from 'node:fs'
import { createServer, isIPv6 } from 'node:net'
import { dirname } from 'node:path'
import { writeDurably } from '../../common/data-files.ts'
import { MailscoutError } from '../../common/errors.ts'
import { isSystemError } from '../../common/host/failure.ts'
import { sleep } from '../../common/runtime.ts'
import type { CoordinatorOptions } from '../../coordinator/app.ts'
import { run, tryRun } from '../probe/system.ts'
import { editEnvironmentFile } from '../services/environment-file.ts'
import { findService, type Service, shipped } from '../services/find.ts'

const unit = 'mailscout'
const startMsMax = 300_000
const property = (name: string) => tryRun('systemctl', 'show', '--value', `--property=${name}`, unit)

export function requireService(): Service {
  const refuse = (why: string) => new MailscoutError('CONFIG_INVALID', why)
  if (property('LoadState') !== 'loaded')
    throw refuse(
      'systemd has no service "mailscout". In a checkout, first run: ' +
        'npm run deb && sudo apt install ./dist/mailscout_*.deb',
    )
  // A checkout has a PostgreSQL that the service may lack, so it cannot tell which version is needed.
  if (process.getuid?.() !== 0 || !import.meta.dirname.includes('/dist/lib/'))
    throw refuse('Run the installed command as root: sudo mailscout setup')
  const { isActive, isEnabled } = findService('mailscout-coordinator')
  if (isActive || isEnabled)
    throw refuse('This host runs the service "mailscout-coordinator", and setup is for "mailscout".')
  return findService(unit)
}

export function saveSettings(settings: Record<string, string>): void {
  const { file } = shipped[unit]
  const before = existsSync(file) ? readFileSync(file, 'utf8') : ''
  mkdirSync(dirname(file), { recursive: true })
  writeDurably(file, editEnvironmentFile(before, settings))
}

/** Returns the function that starts it. It is started however this process ends, because it may be in use. */
export function stopService(): () => void {
  const start = () => void tryRun('systemctl', 'enable', '--now', unit)
  process.once('exit', start)
  // A dropped SSH session would otherwise end this process without that event.
  process.once('SIGHUP', () => process.exit(1))
  run('systemctl', 'stop', unit)
  return start
}

export async function untilReady({ config, runtime }: CoordinatorOptions, start: () => void): Promise<void> {
  // Another Mailscout on that port, such as the demo, would answer in the service's place.
  const server = createServer().listen(config.port, config.host)
  await once(server, 'listening').catch((error: unknown) => {
    if (!isSystemError(error, 'EADDRINUSE')) throw error
    throw new MailscoutError(
      'CONFLICT',
      `Another program, such as the demo, uses port ${config.port}. Stop it, or set another PORT in ` +
        `${shipped[unit].file}. Then run this command again.`,
    )
  })
  await once(server.close(), 'close')
  start()
  const pid = property('MainPID')
  const host = { '0.0.0.0': '127.0.0.1', '::': '::1' }[config.host] ?? config.host
  const url = `http://${isIPv6(host) ? `[${host}]` : host}:${config.port}/readyz`
  const deadlineMs = runtime.monotonicMs() + startMsMax
  while (pid !== '0' && property('MainPID') === pid && runtime.monotonicMs() < deadlineMs) {
    const answer = await fetch(url, { signal: AbortSignal.timeout(5000) }).catch(() => undefined)
    if (answer?.ok) return
    await sleep(runtime, 300)
  }
  const log = tryRun('journalctl', `--unit=${unit}`, '--output=cat', '--lines=15')
  throw new MailscoutError('CONFLICT', `The service has not started. Its log ends with:\n\n${log}`)
}
