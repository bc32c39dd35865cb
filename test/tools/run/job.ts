/** Runs one command, and keeps its output until it is known whether anybody needs to read it. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { closeSync, mkdtempDisposableSync, openSync, readFileSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { signalIfAlive } from '../../support/processes.ts'
import { JobGroup } from './job-group.ts'

export type Job = {
  command: readonly string[]
  env?: Record<string, string>
  /** Without it, the job may take any time. */
  minutes?: number
  /** Shows the output as it comes, and does not keep it. */
  isLive?: boolean
}

export type Ending = {
  verdict: 'passed' | 'failed' | 'timed out' | 'not run'
  output: string
  /** The arguments that repeat only what has failed, if the command has named them (`noteFailed`). */
  failed: string[]
  /** Of all its processes. It is known only where control groups may be made, which usually needs root. */
  cpuSeconds?: number
}

/** The exit status of a command that cannot run on this machine, as in Automake. */
export const notRunStatus = 77
const killAfterMs = 30_000

const stops = new Set<() => void>()
let isInterrupted = false

export const wasInterrupted = (): boolean => isInterrupted

// Jobs have process groups of their own, which a Ctrl-C does not reach.
export function stopJobsOnSignals(): void {
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'])
    process.on(signal, () => {
      isInterrupted = true
      for (const stop of stops) stop()
    })
}

export async function runJob({ command, env, minutes, isLive = false }: Job): Promise<Ending> {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'mailscout-job-'))
  const outputFile = join(folder.path, 'output')
  const failedFile = join(folder.path, 'failed')
  writeFileSync(failedFile, '')
  // A file, because a server that the job has left behind would keep a pipe open.
  const descriptor = openSync(outputFile, 'a')
  const output = isLive ? 'inherit' : descriptor
  await using group = JobGroup.create()
  const [program = '', ...args] = group?.enclose(command) ?? command
  const child = spawn(program, args, {
    env: { ...process.env, ...env, TEST_FAILED: failedFile },
    stdio: ['ignore', output, output],
    detached: true,
  })
  closeSync(descriptor)
  await once(child, 'spawn')

  const timers: NodeJS.Timeout[] = []
  const stop = () => {
    signalGroup(child.pid, 'SIGTERM')
    timers.push(setTimeout(() => signalGroup(child.pid, 'SIGKILL'), killAfterMs))
  }
  let isLate = false
  const giveUp = () => {
    isLate = true
    stop()
  }
  if (minutes !== undefined) timers.push(setTimeout(giveUp, minutes * 60_000))
  stops.add(stop)
  const [status] = await once(child, 'exit')
  stops.delete(stop)
  for (const timer of timers) clearTimeout(timer)

  return {
    verdict: isLate ? 'timed out' : verdictOf(status),
    output: readFileSync(outputFile, 'utf8'),
    failed: [...new Set(readFileSync(failedFile, 'utf8').split('\n').filter(Boolean))],
    ...(group && { cpuSeconds: group.cpuSeconds }),
  }
}

function verdictOf(status: number | null): Ending['verdict'] {
  if (status === 0) return 'passed'
  return status === notRunStatus ? 'not run' : 'failed'
}

function signalGroup(pid: number | undefined, signal: NodeJS.Signals): void {
  if (pid !== undefined) signalIfAlive(-pid, signal)
}
