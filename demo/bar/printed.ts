/**
 * The SMS that the coordinator prints instead of sending them. Only they have the link to the phone page,
 * because the database keeps nothing but its hash.
 */
export type Printed = { reference: string; to: string; text: string; printedMs: number }

const keptMax = 100

export class PrintedSms {
  /** Newest first. */
  readonly latest: Printed[] = []
  #open: { to: string; lines: string[] } | undefined

  /** Takes each line of the coordinator's output. */
  read(line: string, nowMs: number): void {
    const to = /^┌─ SMS to (\S+)/.exec(line)?.[1]
    if (to !== undefined) this.#open = { to, lines: [] }
    if (this.#open === undefined) return
    const text = /^│ (.*?) *│$/.exec(line)?.[1]
    if (text !== undefined) this.#open.lines.push(text)
    const reference = /^└─ reference (\S+)/.exec(line)?.[1]
    if (reference === undefined) return
    this.latest.unshift({ reference, to: this.#open.to, text: this.#open.lines.join(' '), printedMs: nowMs })
    this.latest.splice(keptMax)
    this.#open = undefined
  }
}
