/** The database server that a killed coordinator left running. */
import { once } from 'node:events'
import { readFile, writeFile } from 'node:fs/promises'
import { connect } from 'node:net'
import { join } from 'node:path'
import { MailscoutError } from '../../../common/errors.ts'
import type { Logger } from '../../../common/log.ts'
import { type Runtime, sleep } from '../../../common/runtime.ts'
import { type Place, socketName } from './place.ts'
import { commandLine, isAlive } from './processes.ts'

/** A fast shutdown takes 20 to 30 ms when idle; the rest is for open transactions and a slow disk. */
export const fastStopMs = 10_000
export const immediateStopMs = 5_000

/**
 * Stops the server that a killed coordinator left behind, which takes about 20 ms. It is not reused,
 * because we would have neither its log nor its exit event, and it would run with old settings.
 */
export async function stopOrphan(place: Place, runtime: Runtime, logger: Logger): Promise<void> {
  const path = join(place.data, 'postmaster.pid')
  const text = await readFile(path, 'utf8').catch(() => undefined)
  const pid = Number(text?.split('\n', 1)[0])
  if (text === undefined || !(pid > 0)) return

  const isRunning = await isAlive(pid)
  const command = isRunning ? await commandLine(pid) : ''
  if (!(command.includes('postgres') && command.includes(place.data))) {
    await refuseUnseenServer(place)
    return isRunning ? forgetReusedId(path, text) : undefined
  }

  logger.warn({ pid }, 'stopping a database server left behind by a killed coordinator')
  for (const [signal, boundMs] of [
    ['SIGINT', fastStopMs],
    ['SIGQUIT', immediateStopMs],
  ] as const) {
    process.kill(pid, signal)
    if (await isGoneWithin(pid, boundMs, runtime)) return
  }
  throw new MailscoutError(
    'CONFLICT',
    `The database server with process id ${pid} in ${place.folder} does not stop: kill it manually.`,
  )
}

/** A process in another container cannot be seen or stopped, but its socket is on the shared volume. */
async function refuseUnseenServer(place: Place): Promise<void> {
  const socket = connect(join(place.sockets, socketName))
  const answers = await once(socket, 'connect').then(
    () => true,
    () => false,
  )
  socket.destroy()
  if (answers)
    throw new MailscoutError(
      'CONFLICT',
      `A database server in another container uses ${place.folder}: stop it, or set another DATA_DIR.`,
    )
}

/**
 * The process id in the file has been reused, and PostgreSQL would refuse to start while that process runs.
 * It ignores its parent's id, so write ours. The file itself must stay, because its shared memory key guards
 * against server processes that outlived their postmaster.
 */
async function forgetReusedId(path: string, text: string): Promise<void> {
  await writeFile(path, text.replace(/^\d+/, String(process.pid)))
}

async function isGoneWithin(pid: number, boundMs: number, runtime: Runtime): Promise<boolean> {
  const deadlineMs = runtime.monotonicMs() + boundMs
  while (runtime.monotonicMs() < deadlineMs) {
    if (!(await isAlive(pid))) return true
    await sleep(runtime, 10)
  }
  return false
}
