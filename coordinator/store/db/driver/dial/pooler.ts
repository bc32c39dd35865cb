/** Detects whether a pooler gives each client its own session or shares sessions between clients. */
import { WrongSessionError } from '../../errors.ts'
import { type Caller, type Login, logIn } from './login.ts'

/** A full pool in session mode makes the second client wait. */
const secondClientMsMax = 1_000

const askProcess = ({ wire }: Login) => wire.ask('select pg_backend_pid()')

/** Runs before the role is set, which would otherwise stay behind in a session that others use. */
export async function refuseSharedSessions(login: Login, caller: Caller): Promise<void> {
  const own = await askProcess(login)
  // A pooler announces a fake process id, so a match means a direct connection.
  if (Number(own) === login.key.readUInt32BE()) return
  // Some proxies share a session only until it has a setting.
  await login.wire.ask('set jit = off')
  // In transaction mode, a pooler hands out its sessions round-robin or reuses the most recent one.
  const seen = [await askProcess(login), await askProcess(login)]
  const others = await processOfSecondClient(login, caller)
  seen.push(await askProcess(login))
  if (new Set(seen).size > 1 || others === seen[0])
    throw new WrongSessionError('it is shared with other clients')
}

async function processOfSecondClient({ server }: Login, caller: Caller): Promise<string | null> {
  const done = new AbortController()
  const timer = setTimeout(() => done.abort(), secondClientMsMax)
  try {
    const signal = AbortSignal.any([caller.signal, done.signal])
    return await askProcess(await logIn(server, { ...caller, signal }))
  } catch {
    return null
  } finally {
    clearTimeout(timer)
    done.abort()
  }
}
