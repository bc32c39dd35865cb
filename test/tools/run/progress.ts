/** Prints a line for each job that ends. A terminal also gets a last line that says how far the run is. */
import type { Ending } from './job.ts'

type Terminal = Pick<NodeJS.WriteStream, 'write' | 'isTTY' | 'columns'>

const clearLine = '\r\x1b[K'

export class Progress {
  readonly #total: number
  readonly #out: Terminal
  readonly #startedMs = performance.now()
  readonly #running = new Set<string>()
  readonly #ticker = setInterval(() => this.#draw(), 1000).unref()
  #done = 0
  #cpuSeconds = 0

  constructor(total: number, out: Terminal = process.stdout) {
    this.#total = total
    this.#out = out
  }

  /** The time so far, and the CPU time of the jobs that have ended. */
  get spent(): string {
    const elapsed = timeSince(this.#startedMs)
    return this.#cpuSeconds > 0 ? `${elapsed} and ${cpuText(this.#cpuSeconds)}` : elapsed
  }

  /** Shows the output only of a job that has not passed. */
  async follow(name: string, job: () => Promise<Ending>): Promise<Ending> {
    const startedMs = performance.now()
    this.#running.add(name)
    this.#draw()
    const ending = await job()
    this.#running.delete(name)
    this.#cpuSeconds += ending.cpuSeconds ?? 0
    this.#done = Math.min(this.#done + 1, this.#total)
    const output = ending.verdict === 'passed' ? '' : ending.output
    this.#erase()
    const cpu = ending.cpuSeconds === undefined ? '' : `  ${cpuText(ending.cpuSeconds).padStart(11)}`
    this.#out.write(
      `${output}${ending.verdict.padEnd(9)} ${timeSince(startedMs).padStart(6)}${cpu}  ${name}\n`,
    )
    this.#draw()
    return ending
  }

  [Symbol.dispose](): void {
    clearInterval(this.#ticker)
  }

  #erase(): void {
    if (this.#out.isTTY) this.#out.write(clearLine)
  }

  #draw(): void {
    if (!this.#out.isTTY || this.#running.size === 0) return
    const running = [...this.#running].join(', ')
    const line = `${timeSince(this.#startedMs)}  ${this.#done} of ${this.#total} done; running: ${running}`
    // A line that wraps could not be erased.
    this.#out.write(clearLine + line.slice(0, (this.#out.columns || 80) - 1))
  }
}

const cpuText = (seconds: number) => `${Math.round(seconds)} s CPU`

function timeSince(startedMs: number): string {
  const seconds = Math.round((performance.now() - startedMs) / 1000)
  return `${Math.floor(seconds / 60)}:${String(seconds % 60).padStart(2, '0')}`
}
