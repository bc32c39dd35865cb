/** One process of the demo. Its log goes to a file, and its plain-text output also to the terminal. */
import { type ChildProcess, spawn } from 'node:child_process'
import { createWriteStream } from 'node:fs'
import { join } from 'node:path'
import { createInterface } from 'node:readline'

export type Child = {
  logFile: string
  /** Resolves once a log line contains `text`. Rejects if the process exits first. */
  ready(text: string): Promise<void>
  lastLines(): string
  /** Resolves with the signal or exit status when the process exits for the first time. */
  ended: Promise<string>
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
}: ChildOptions): Child {
  const log = createWriteStream(logFile, { flags: 'a', mode: 0o600 })
  const watchers = new Set<(line: string) => void>()
  const last: string[] = []
  let isStoppedOnPurpose = false
  let resolveEnded: (how: string) => void = () => {}
  const ended = new Promise<string>((resolve) => {
    resolveEnded = resolve
  })
  let child = launch()

  function launch(): ChildProcess {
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
      })
    }
    // Use `close` rather than `exit`, because only then has all output been read.
    started.on('close', (code, signal) => resolveEnded(signal ?? `exit status ${code}`))
    return started
  }

  return {
    logFile,
    ended,
    lastLines: () => last.join('\n'),
    stoppedOnPurpose: () => isStoppedOnPurpose,
    async ready(text) {
      const lines: string[] = []
      await new Promise<void>((resolve, reject) => {
        const watch = (line: string) => {
          lines.push(line)
          if (!line.includes(text)) return
          watchers.delete(watch)
          resolve()
        }
        watchers.add(watch)
        void ended.then((how) => reject(new Error(`${name} exited (${how})`)))
      })
    },
    async stop() {
      isStoppedOnPurpose = true
      if (child.exitCode !== null || child.signalCode !== null) return
      const exited = new Promise<void>((resolve) => child.once('exit', () => resolve()))
      child.kill('SIGTERM')
      const hard = setTimeout(() => child.kill('SIGKILL'), killAfterMs)
      await exited
      clearTimeout(hard)
    },
    restart() {
      isStoppedOnPurpose = false
      child = launch()
    },
  }
}
