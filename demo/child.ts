/** One process of the demo. Its log goes to a file, and its plain-text output also to the terminal. */
import { spawn } from 'node:child_process'
import { createWriteStream } from 'node:fs'
import { join } from 'node:path'
import { createInterface } from 'node:readline'

export type Child = {
  logFile: string
  /** Resolves once a log line contains `text`. Rejects if the process exits first. */
  ready(text: string): Promise<void>
  lastLines(): string
  stoppedOnPurpose(): boolean
  stop(): Promise<void>
  restart(): void
}

export type ChildOptions = {
  name: string
  args: string[]
  environment: Record<string, string>
  root: string
  logFile: string
  /** Receives the process's plain-text output. */
  show?: (line: string) => void
  /** Receives every other line: the log, and standard error. */
  onLog?: (line: string) => void
  /** Receives the signal or exit status whenever the process exits without being asked to. */
  onExit?: (how: string) => void
}

const killAfterMs = 15_000
const linesKept = 8
const leash = join(import.meta.dirname, 'leash.ts')

export function startChild({
  args,
  environment,
  root,
  logFile,
  name,
  show = console.log,
  onLog,
  onExit,
}: ChildOptions): Child {
  const log = createWriteStream(logFile, { flags: 'a', mode: 0o600 })
  const watchers = new Set<(line: string) => void>()
  const last: string[] = []
  let current = launch()

  function launch() {
    // Use a separate process group, so that Ctrl-C reaches only the demo, which stops its children in order.
    const started = spawn(process.execPath, ['--import', leash, ...args], {
      cwd: root,
      env: { ...process.env, ...environment },
      stdio: ['ignore', 'pipe', 'pipe', 'ipc'],
      detached: true,
    })
    for (const stream of [started.stdout, started.stderr]) {
      if (stream === null) continue
      createInterface({ input: stream }).on('line', (line) => {
        log.write(`${line}\n`)
        last.push(line)
        if (last.length > linesKept) last.shift()
        for (const watch of watchers) watch(line)
        if (!line.startsWith('{') && stream === started.stdout) show(line)
        else onLog?.(line)
      })
    }
    // Use `close` rather than `exit`, because only then has all output been read.
    const ended = new Promise<string>((resolve) => {
      started.on('close', (code, signal) => resolve(signal ?? `exit status ${code}`))
    })
    const run = { child: started, ended, isStoppedOnPurpose: false }
    void ended.then((how) => {
      if (!run.isStoppedOnPurpose) onExit?.(how)
    })
    return run
  }

  return {
    logFile,
    lastLines: () => last.join('\n'),
    stoppedOnPurpose: () => current.isStoppedOnPurpose,
    async ready(text) {
      await new Promise<void>((resolve, reject) => {
        const watch = (line: string) => {
          if (!line.includes(text)) return
          watchers.delete(watch)
          resolve()
        }
        watchers.add(watch)
        void current.ended.then((how) => reject(new Error(`${name} exited (${how})`)))
      })
    },
    async stop() {
      const { child } = current
      current.isStoppedOnPurpose = true
      if (child.exitCode !== null || child.signalCode !== null) return
      const exited = new Promise<void>((resolve) => child.once('exit', () => resolve()))
      child.kill('SIGTERM')
      const hard = setTimeout(() => child.kill('SIGKILL'), killAfterMs)
      await exited
      clearTimeout(hard)
    },
    restart() {
      current = launch()
    },
  }
}
