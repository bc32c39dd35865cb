/** The responder as it is installed: one file, run as a process, with a folder of its own. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { buildResponder } from '../../../scripts/build-responder.ts'
import { root, target } from './mails.ts'

export type Entry = Record<string, unknown>
export type Ended = { status: number | null; stderr: string }

export class BuiltResponder {
  readonly folder = mkdtempSync(join(tmpdir(), 'built-responder-'))
  #program = ''

  async build(): Promise<void> {
    this.#program = await buildResponder(this.at('mailscout-responder.cjs'))
  }

  remove(): void {
    rmSync(this.folder, { recursive: true, force: true })
  }

  at(name: string): string {
    return join(this.folder, name)
  }

  configure(changes: object = {}, encoding: BufferEncoding = 'utf8'): void {
    rmSync(this.at('state'), { recursive: true, force: true })
    const config = { root_keys: [root.x], return_domains: ['probe.example'], addresses: [target] }
    const text = JSON.stringify({ ...config, state_dir: this.at('state'), ...changes })
    const mark = encoding === 'utf16le' ? '\ufeff' : ''
    writeFileSync(this.at('responder.json'), mark + text, encoding)
  }

  /** `entries` yields the lines of its standard output as they arrive. */
  start(text: readonly string[]) {
    const child = spawn(process.execPath, [this.#program, ...text], {
      env: { HOME: this.at('home'), MAILSCOUT_RESPONDER_CONFIG: this.at('responder.json') },
      stdio: ['ignore', 'pipe', 'pipe'],
    })
    let stderr = ''
    child.stderr.on('data', (chunk: Buffer) => {
      stderr += chunk.toString()
    })
    const ended: Promise<Ended> = once(child, 'close').then(([status]) => ({ status, stderr }))
    const lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]()
    /** Waits for the next log entry with this message. */
    const told = async (msg: string): Promise<Entry> => {
      for (;;) {
        const { value, done } = await lines.next()
        if (done) throw new Error(`it ended without saying ${msg}: ${stderr}`)
        const entry: Entry = JSON.parse(value)
        if (entry.msg === msg) return entry
      }
    }
    return { child, ended, told }
  }

  journal(): Entry[] {
    const path = this.at('state/responder.log')
    if (!existsSync(path)) return []
    return readFileSync(path, 'utf8')
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line))
  }
}
