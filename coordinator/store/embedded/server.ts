/** Running the PostgreSQL server: start, readiness, log, shutdown. */

import { type ChildProcess, spawn } from 'node:child_process'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { MailscoutError } from '../../../common/errors.ts'
import { allocatorSettings } from '../../../common/host/allocator.ts'
import type { Logger } from '../../../common/log.ts'
import { type Runtime, sleep } from '../../../common/runtime.ts'
import { adviceFor } from './advice.ts'
import { type Binaries, toolEnvironment } from './binaries.ts'
import { fastStopMs } from './leftovers.ts'
import type { Place } from './place.ts'
import { waitingFor } from './waiting.ts'

export type ServerSettings = Readonly<Record<string, string>>

export type ServerExit = { code: number | null; signal: NodeJS.Signals | null; lastOutput: string }

export type Server = {
  readonly pid: number
  /** Resolves when the process has ended, for whatever reason. */
  readonly exited: Promise<ServerExit>
  /** If it has crashed and restarted itself several times: its log before the latest restart. */
  crashLoop(): string | undefined
  stop(): Promise<void>
}

type Start = { binaries: Binaries; place: Place; settings: ServerSettings; logger: Logger; runtime: Runtime }

const immediateStopMs = 5_000
const lastOutputLinesMax = 20
const restartLine = 'LOG:  all server processes terminated; reinitializing'
const crashesInLoop = 3

/** Resolves when the server accepts connections. Throws DATABASE_UNAVAILABLE with its last log lines. */
export async function startServer(start: Start): Promise<Server> {
  const { place, runtime, logger } = start
  const pause = waitingFor('the processes of a killed database server to end', runtime, logger)
  for (;;) {
    const server = launch(start)
    const exit = await readyOrExit(server, start)
    if (exit === undefined) return server
    if (!isLeftover(exit.lastOutput)) {
      const failure = `The embedded PostgreSQL in ${place.folder} did not start:\n${exit.lastOutput}`
      const advice = adviceFor(exit.lastOutput, place)
      throw new MailscoutError('DATABASE_UNAVAILABLE', `${failure}\n${advice}`.trimEnd())
    }
    await Promise.all([pause(), sleep(runtime, 1000)])
  }
}

/** If the postmaster was killed, its processes usually end within a second or two. */
const isLeftover = (output: string) => /shared memory block .* still in use/.test(output)

function launch({ binaries, place, settings, logger, runtime }: Start): Server {
  const child = spawn(binaries.postgres, ['-D', place.data, ...settingArguments(place, settings)], {
    cwd: '/',
    env: { ...toolEnvironment, ...allocatorSettings },
    // In a session of its own, so that Ctrl-C reaches only the coordinator, which then shuts the server down.
    detached: true,
    stdio: ['ignore', 'ignore', 'pipe'],
    ...place.runAs,
  })
  const output = collectOutput(child, logger)
  const exited = new Promise<ServerExit>((resolve) => {
    // Use `close` rather than `exit`, because by then the last output has been read.
    child.once('error', (error) => resolve({ code: null, signal: null, lastOutput: error.message }))
    child.once('close', (code, signal) => resolve({ code, signal, lastOutput: output.last.join('\n') }))
  })
  return {
    pid: child.pid ?? 0,
    exited,
    crashLoop: () => output.crashLoop,
    stop: () => stop(child, exited, runtime, logger),
  }
}

function settingArguments(place: Place, settings: ServerSettings): string[] {
  const all: ServerSettings = {
    // The server is reachable only through this folder. Other users cannot access it, which makes `trust`
    // authentication safe.
    listen_addresses: '',
    unix_socket_directories: `"${place.sockets.replaceAll('"', '""')}"`,
    unix_socket_permissions: '0700',
    port: '5432',
    timezone: 'UTC',
    log_timezone: 'UTC',
    log_line_prefix: '',
    ...settings,
  }
  return Object.entries(all).flatMap(([name, value]) => ['-c', `${name}=${value}`])
}

type Output = { last: string[]; crashLoop?: string }

function collectOutput(child: ChildProcess, logger: Logger): Output {
  const output: Output = { last: [] }
  if (child.stderr === null) return output
  let crashes = 0
  createInterface({ input: child.stderr }).on('line', (line) => {
    output.last.push(line)
    if (output.last.length > lastOutputLinesMax) output.last.shift()
    if (line === restartLine && ++crashes >= crashesInLoop) output.crashLoop = output.last.join('\n')
    logger[logLevel(line)]({ source: 'postgres' }, line)
  })
  return output
}

/** An ERROR is a failed statement, which its caller reports. Only FATAL and PANIC concern the server. */
function logLevel(line: string): 'error' | 'warn' | 'debug' {
  if (/^(PANIC):/.test(line)) return 'error'
  return /^(FATAL|WARNING):/.test(line) ? 'warn' : 'debug'
}

/** Returns undefined once the server is ready, or its exit if it ends first. */
async function readyOrExit(
  server: Server,
  { place, runtime, logger }: Start,
): Promise<ServerExit | undefined> {
  const pause = waitingFor('the database to start, which takes longer after a crash', runtime, logger)
  let exit: ServerExit | undefined
  void server.exited.then((seen) => {
    exit = seen
  })
  while (exit === undefined) {
    if (await isReady(place, server.pid)) return undefined
    await pause()
  }
  return exit
}

/** Line 8 of postmaster.pid is `ready`, padded with spaces. If line 1 is not our child, it is stale. */
async function isReady(place: Place, pid: number): Promise<boolean> {
  const lines = (await readFile(join(place.data, 'postmaster.pid'), 'utf8').catch(() => '')).split('\n')
  return lines[0] === String(pid) && lines[7]?.trim() === 'ready'
}

/** Fast shutdown rolls transactions back. If it hangs, immediate shutdown, with recovery at next start. */
async function stop(
  child: ChildProcess,
  exited: Promise<ServerExit>,
  runtime: Runtime,
  logger: Logger,
): Promise<void> {
  for (const [signal, boundMs] of [
    ['SIGINT', fastStopMs],
    ['SIGQUIT', immediateStopMs],
  ] as const) {
    child.kill(signal)
    if (await within(exited, boundMs, runtime)) return
    logger.warn({ pid: child.pid, signal }, `the database server did not stop within ${boundMs / 1000} s`)
  }
}

function within(exited: Promise<unknown>, boundMs: number, runtime: Runtime): Promise<boolean> {
  return new Promise((resolve) => {
    const cancel = runtime.setTimer(boundMs, () => resolve(false))
    void exited.then(() => {
      cancel()
      resolve(true)
    })
  })
}
