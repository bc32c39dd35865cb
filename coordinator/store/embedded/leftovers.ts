/** What a killed coordinator or a power cut leaves behind: a running server, or its lock files. */
import { once } from 'node:events'
import { readFile, rm } from 'node:fs/promises'
import { connect } from 'node:net'
import { join } from 'node:path'
import { setAside, writeDurably } from '../../../common/data-files.ts'
import { MailscoutError } from '../../../common/errors.ts'
import type { Logger } from '../../../common/log.ts'
import type { Runtime } from '../../../common/runtime.ts'
import { type Place, socketName } from './place.ts'
import { commandLine, isAlive } from './processes.ts'
import { waitingFor } from './waiting.ts'

/** A fast shutdown takes 20 to 30 ms when idle; the rest is for open transactions and a slow disk. */
export const fastStopMs = 10_000

const pidFileOf = ({ data }: Place): string => join(data, 'postmaster.pid')
const readPidFile = (place: Place) => readFile(pidFileOf(place), 'utf8').catch(() => undefined)

/**
 * Stops the server that a killed coordinator left behind, which takes about 20 ms. It is not reused,
 * because we would have neither its log nor its exit event, and it would run with old settings.
 */
export async function stopOrphan(place: Place, runtime: Runtime, logger: Logger): Promise<void> {
  const pid = Number((await readPidFile(place))?.split('\n', 1)[0])
  // The whole argument must match, or a copy would stop the server of a folder with a similar path.
  if (!(pid > 0 && (await commandLine(pid)).includes(`postgres -D ${place.data} -c `))) return

  logger.warn({ pid }, 'stopping a database server left behind by a killed coordinator')
  const pause = waitingFor(`the old database server to stop (if it hangs: kill -9 ${pid})`, runtime, logger)
  signal(pid, 'SIGINT')
  const cancel = runtime.setTimer(fastStopMs, () => signal(pid, 'SIGQUIT'))
  while (await isAlive(pid)) await pause()
  cancel()
}

function signal(pid: number, name: NodeJS.Signals): void {
  try {
    process.kill(pid, name)
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ESRCH') throw error
  }
}

/** A process in another container cannot be seen or stopped, but its socket is on the shared volume. */
export async function refuseUnseenServer(place: Place): Promise<void> {
  const socket = connect(join(place.sockets, socketName))
  const answers = await once(socket, 'connect').then(
    () => true,
    () => false,
  )
  socket.destroy()
  if (answers)
    throw new MailscoutError(
      'CONFLICT',
      `A database server in another container, or one that was started by hand, uses ${place.folder}: ` +
        'stop it, or set another DATA_DIR.',
    )
}

/** PostgreSQL does not start with a lock file that is damaged or names a live process. No server may run. */
export async function releaseLockFiles(place: Place, logger: Logger): Promise<void> {
  await rm(join(place.sockets, `${socketName}.lock`), { force: true })
  const path = pidFileOf(place)
  const text = await readPidFile(place)
  if (text === undefined) return
  const [pid, writtenIn] = text.split('\n')
  if (!(Number(pid) > 0) || text.includes('\0'))
    return logger.warn(`repaired ${path}, which was damaged, and is kept as ${setAside(path)}`)
  if (text.split('\n').length > 2 && writtenIn !== place.data)
    logger.warn(
      `the database had not been stopped when it was copied or moved from ${writtenIn}. A copy of a ` +
        'running database may be inconsistent: copy it again while Mailscout is stopped, or restore a backup',
    )
  // The id may have been reused. PostgreSQL ignores its parent's, so write ours. The file itself stays,
  // because its shared memory key guards against server processes that outlived their postmaster.
  writeDurably(path, text.replace(/^\d+/, String(process.pid)), place.runAs)
}
