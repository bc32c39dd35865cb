/** Sets up the sink and runs it until SIGTERM. */
import { once } from 'node:events'
import { parseHostPort } from '../../common/config.ts'
import { errorMessage } from '../../common/errors.ts'
import { openService, type ServiceOptions } from '../service.ts'
import { type Listen, startSink } from './sink.ts'

export type SinkOptions = { listen: Listen }

/** Parses the command-line arguments after `sink`. */
export function readSinkOptions(args: readonly string[]): SinkOptions | { error: string } {
  // The client's greeting distinguishes LMTP from SMTP, so `--lmtp` is ignored. Some service units still pass
  // it.
  const [flag, address, ...rest] = args.filter((word) => word !== '--lmtp')
  if (flag !== '--listen' || address === undefined || rest.length > 0)
    return { error: 'sink needs --listen HOST:PORT, or the path of a socket' }
  if (address.startsWith('/')) return { listen: { path: address } }
  try {
    return { listen: parseHostPort(address) }
  } catch (error) {
    return { error: `--listen ${errorMessage(error)}` }
  }
}

/** Throws CONFIG_INVALID, or the error from listening. */
export async function runSink({ listen }: SinkOptions, surroundings: ServiceOptions): Promise<void> {
  const { parts, stopping } = openService(surroundings)
  const { journal } = parts
  const stopped = once(stopping, 'abort')
  const sink = await startSink({ listen, ...parts })
  // An error in one connection must not disrupt the customer's mail system.
  process.on('uncaughtException', (error) => journal({ msg: 'unexpected fault', error: errorMessage(error) }))
  journal({ msg: 'listening', ...sink.address })
  await stopped
  await sink.close()
}
