/**
 * Opens connections for postgres.js through its `socket` option. Version 3.4 does not support
 * `sslrootcert`, client certificates, channel binding or IPv6 addresses, and it sends settings in a way that
 * poolers reject. So it is handed a ready session: on the right server, logged in, with our settings.
 */
import { Socket } from 'node:net'
import { errorMessage } from '../../../../../common/errors.ts'
import { isConnectionLost } from '../../errors.ts'
import { chooseServer, withinTimeout } from './choose.ts'
import type { Caller, Login } from './login.ts'
import { refuseSharedSessions } from './pooler.ts'
import { readInTurns } from './read-in-turns.ts'
import { encode } from './wire.ts'

type Settings = Readonly<Record<string, string | number>>

/** Never throws, because postgres.js would lose that slot in its pool. The socket emits the error instead. */
export async function dial(caller: Caller, settings: Settings): Promise<Socket> {
  try {
    const { wire, key } = await openSession(caller, settings)
    const socket = wire.release()
    return onStartup(socket, () => {
      readInTurns(socket)
      socket.emit('data', Buffer.concat([encode('K', key), encode('Z', 'I')]))
    })
  } catch (error) {
    const socket = new Socket()
    return onStartup(socket, () => {
      socket.emit('error', error)
      socket.emit('close', true)
    })
  }
}

/** Drops the startup message of postgres.js, which is its first write, and answers in the server's place. */
function onStartup(socket: Socket, answer: () => void): Socket {
  socket.write = () => {
    Reflect.deleteProperty(socket, 'write')
    process.nextTick(answer)
    return true
  }
  return socket
}

async function openSession(caller: Caller, settings: Settings): Promise<Login> {
  const login = await chooseServer(caller)
  // A pooler accepts every login, and then makes the client wait for a session.
  return await withinTimeout(caller, "no session (is the pooler's pool_size too small?)", async (signal) => {
    signal.addEventListener('abort', login.wire.close)
    try {
      await refuseSharedSessions(login, caller)
      await applySettings(login, settings)
      return login
    } catch (error) {
      login.wire.close()
      throw error
    } finally {
      signal.removeEventListener('abort', login.wire.close)
    }
  })
}

const literal = (text: string) => `E'${text.replace(/['\\]/g, '$&$&')}'`

async function applySettings({ wire }: Login, settings: Settings): Promise<void> {
  const calls = Object.entries(settings).map(
    ([name, value]) => `set_config(${literal(name)}, ${literal(String(value))}, false)`,
  )
  // A pooler may reuse a session without resetting it.
  await wire.ask(`reset role; select ${calls.join(', ')}`).catch((error: unknown) => {
    if (isConnectionLost(error)) throw error
    // Omit the SQLSTATE, which callers would attribute to their own statement.
    const isUnknown = (error as { code?: unknown }).code === '42704'
    const what = isUnknown
      ? 'the URL has a parameter that neither Mailscout nor PostgreSQL knows'
      : 'a session setting was refused'
    throw new Error(`${what}: ${errorMessage(error)}`)
  })
}
