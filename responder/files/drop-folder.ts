/**
 * A folder into which any program may write messages: poll → complete? → respond → remove or set aside.
 *
 * A file is removed only after the reply. After a crash in between, the reply is sent again, with the stored
 * first timestamp.
 */
import { lstat, mkdir, readdir, rename, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { minuteMs, secondMs } from '../../common/durations.ts'
import { errorMessage } from '../../common/errors.ts'
import { lateMailMsMax } from '../../common/limits.ts'
import { blocks, type Message, readMessage, texts } from '../../common/mail/message.ts'
import { uuidv7 } from '../../common/runtime.ts'
import { growingPauseMs } from '../growing-pause.ts'
import { type RespondParts, respond } from '../handle-mail.ts'
import { arrivalOf } from './arrival.ts'
import { readMailFile } from './mail-file.ts'

export type DropFolderParts = RespondParts & {
  folder: string
  /** The mail server's offset, for local times that have none. */
  utcOffset: string | undefined
}

/** The subfolder for messages that get no reply but must be kept. */
export const notAnswered = 'not-answered'

/** How long a file must stay unchanged if its content does not show that it is complete. */
const settledMs = 10 * secondMs
const pauseMsMax = 5 * minuteMs
const atOnceMax = 20

type Seen = {
  /** Size and modification time. A different version counts as a different message. */
  version: string
  fileMs: number
  /** When the file last changed, and when it is checked next, on the monotonic clock. */
  sinceMs: number
  dueMs: number
  failures: number
  /** The reply has been sent, but the file has not been removed yet. */
  isAnswered: boolean
}

export class DropFolder {
  readonly #parts: DropFolderParts
  readonly #seen = new Map<string, Seen>()

  constructor(parts: DropFolderParts) {
    this.#parts = parts
  }

  /** Processes all files that are due. Throws if the folder cannot be read. */
  async poll(): Promise<void> {
    const names = (await readdir(this.#parts.folder)).filter((name) => !name.startsWith('.'))
    const there = new Set(names)
    for (const name of this.#seen.keys()) if (!there.has(name)) this.#seen.delete(name)
    for (let from = 0; from < names.length; from += atOnceMax)
      await Promise.all(names.slice(from, from + atOnceMax).map((name) => this.#process(name)))
  }

  async #process(name: string): Promise<void> {
    const { folder, runtime, journal } = this.#parts
    const seen = await this.#current(name)
    if (seen === undefined || runtime.monotonicMs() < seen.dueMs) return
    try {
      if (!seen.isAnswered) await this.#answer(name, seen)
      if (seen.isAnswered) await rm(join(folder, name), { force: true })
    } catch (error) {
      this.#postpone(seen)
      journal({ msg: 'file not dealt with', file: name, error: errorMessage(error) })
    }
  }

  /** The state of a file, reset if the file changed. Undefined if it is missing or not a regular file. */
  async #current(name: string): Promise<Seen | undefined> {
    const stat = await lstat(join(this.#parts.folder, name)).catch(() => undefined)
    if (!stat?.isFile()) return undefined
    const version = `${stat.size} ${stat.mtimeMs}`
    const known = this.#seen.get(name)
    if (known?.version === version) return known
    const nowMs = this.#parts.runtime.monotonicMs()
    const times = { fileMs: stat.mtimeMs, sinceMs: nowMs, dueMs: nowMs }
    const seen = { version, ...times, failures: 0, isAnswered: false }
    this.#seen.set(name, seen)
    return seen
  }

  async #answer(name: string, seen: Seen): Promise<void> {
    const { folder, runtime, journal } = this.#parts
    const raw = await readMailFile(join(folder, name))
    const message = readMessage(raw)
    const nowMs = runtime.monotonicMs()
    if (!isComplete(name, message) && nowMs < seen.sinceMs + settledMs) {
      seen.dueMs = seen.sinceMs + settledMs
      return
    }
    // The error is already in the journal.
    const action = await this.#respond(name, { raw, message, fileMs: seen.fileMs }).catch(() => undefined)
    if (action === 'answer') seen.isAnswered = true
    else if (action === 'ignore') await this.#setAside(name)
    else if (nowMs < seen.sinceMs + lateMailMsMax) this.#postpone(seen)
    else {
      await this.#setAside(name)
      journal({ msg: 'given up', file: name })
    }
  }

  #respond(
    name: string,
    { raw, message, fileMs }: { raw: Buffer; message: Message; fileMs: number },
  ): ReturnType<typeof respond> {
    const { utcOffset, runtime, journal } = this.#parts
    const { receivedAtMs, ...source } = arrivalOf(message, { utcOffset, fileMs, readMs: runtime.wallMs() })
    return respond(
      { raw, delivery: { recipients: [] }, receivedAtMs },
      {
        ...this.#parts,
        journal: (entry) => journal({ ...entry, file: name, ...source }),
      },
    )
  }

  #postpone(seen: Seen): void {
    seen.failures++
    seen.dueMs = this.#parts.runtime.monotonicMs() + growingPauseMs(seen.failures, pauseMsMax)
  }

  async #setAside(name: string): Promise<void> {
    const aside = join(this.#parts.folder, notAnswered)
    await mkdir(aside, { recursive: true })
    // Renaming onto an existing file would overwrite that message. On Windows, names are case-insensitive.
    const isTaken = (await readdir(aside)).some((other) => other.toLowerCase() === name.toLowerCase())
    const free = isTaken ? `${uuidv7(this.#parts.runtime)} ${name}` : name
    await rename(join(this.#parts.folder, name), join(aside, free))
  }
}

/** A test message ends with its token block. A file with a temporary name awaits renaming by its writer. */
const isComplete = (name: string, message: Message): boolean =>
  !/\.(tmp|part)$/i.test(name) && texts(message).some((text) => blocks(text, 'TOKEN').length > 0)
