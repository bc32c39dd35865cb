/** Puts the sink together and runs it until SIGTERM. */
import { once } from 'node:events'
import { parseHostPort } from '../../common/config.ts'
import { errorMessage } from '../../common/errors.ts'
import { openService, type Surroundings } from '../service.ts'
import { startSink } from './sink.ts'

export type SinkOptions = { listen: { host: string; port: number } }

/** The words behind `sink` on the command line. */
export function readSinkOptions(args: readonly string[]): SinkOptions | { fault: string } {
  // The client's first word tells LMTP from SMTP. The flag for it still stands in some units.
  const [flag, address, ...rest] = args.filter((word) => word !== '--lmtp')
  if (flag !== '--listen' || address === undefined || rest.length > 0)
    return { fault: 'sink needs --listen HOST:PORT' }
  try {
    return { listen: parseHostPort(address) }
  } catch (error) {
    return { fault: `--listen ${errorMessage(error)}` }
  }
}

/** Throws CONFIG_INVALID, or what listening throws. */
export async function runSink({ listen }: SinkOptions, surroundings: Surroundings): Promise<void> {
  const { parts, stopping } = openService(surroundings)
  const { journal } = parts
  const stopped = once(stopping, 'abort')
  const sink = await startSink({ listen, ...parts })
  // A fault in one connection must not take the mail system of a customer down with it.
  process.on('uncaughtException', (error) => journal({ msg: 'unexpected fault', error: errorMessage(error) }))
  journal({ msg: 'listening', ...sink.address })
  await stopped
  await sink.close()
}
