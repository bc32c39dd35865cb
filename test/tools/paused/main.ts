/**
 * Runs a command and pauses its processes at random, as a busy machine would: tests, PostgreSQL, Chromium and
 * all their children. This exposes a race much sooner than repetition does. Linux only.
 */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { readdirSync, readFileSync } from 'node:fs'
import { signalIfAlive } from '../../support/processes.ts'

const tickMs = 25
/** About how much of the time each process is paused. */
const pausedShare = 0.15

const [longest, program, ...args] = process.argv.slice(2)
const pauseMsMax = Number(longest)
if (!(pauseMsMax >= tickMs) || program === undefined) {
  console.error(
    `usage: sh scripts/run.sh node test/tools/paused/main.ts LONGEST_PAUSE_MS COMMAND…  (at least ${tickMs} ms)`,
  )
  process.exit(2)
}

function descendantsOf(pid: number): number[] {
  try {
    return readdirSync(`/proc/${pid}/task`)
      .flatMap((thread) => readFileSync(`/proc/${pid}/task/${thread}/children`, 'utf8').match(/\d+/g) ?? [])
      .flatMap((child) => [Number(child), ...descendantsOf(Number(child))])
  } catch {
    // The process has just exited.
    return []
  }
}

const command = spawn(program, args, { stdio: 'inherit' })
await once(command, 'spawn')
const paused = new Set<number>()
const ticker = setInterval(() => {
  for (const pid of descendantsOf(process.pid)) {
    // Most pauses are short: on average a third of the longest.
    if (paused.has(pid) || Math.random() > (pausedShare * tickMs) / (pauseMsMax / 3)) continue
    paused.add(pid)
    signalIfAlive(pid, 'SIGSTOP')
    const resume = () => {
      paused.delete(pid)
      signalIfAlive(pid, 'SIGCONT')
    }
    setTimeout(resume, Math.random() ** 2 * pauseMsMax)
  }
}, tickMs)

// This process outlives the command and the last pause, so that no process stays paused.
for (const name of ['SIGINT', 'SIGTERM'] as const) process.on(name, () => command.kill(name))
const [status] = await once(command, 'exit')
clearInterval(ticker)
process.exitCode = status ?? 1
