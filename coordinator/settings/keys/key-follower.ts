/** The secret keys of a running coordinator, which must not wait for their file each time it needs them. */
import { readFile, stat } from 'node:fs/promises'
import { dirname } from 'node:path'
import { fileCalls, HungFolderError } from '../../../common/host/file-calls.ts'
import type { Logger } from '../../../common/log.ts'
import type { Runtime } from '../../../common/runtime.ts'
import { repeat, type Stop } from '../../helpers/background.ts'
import {
  type KeySource,
  keyFileOf,
  parseKeyFile,
  type ReadSecretKeys,
  secretKeysFrom,
  secretKeysOf,
  unreadableKeys,
} from './secret-keys.ts'

const checkMs = 2_000

/** Remembers what `read` returns or throws. */
function remembered(read: ReadSecretKeys): ReadSecretKeys {
  try {
    const keys = read()
    return () => keys
  } catch (error) {
    return () => {
      throw error
    }
  }
}

export class KeyFollower {
  readonly #config: KeySource
  readonly #context: { runtime: Runtime; logger: Logger }
  #read: ReadSecretKeys
  /** Changes with the file's content, owner and permissions. */
  #version: string | null = null

  constructor(config: KeySource, context: { runtime: Runtime; logger: Logger }) {
    this.#config = config
    this.#context = context
    this.#read = secretKeysFrom(config, context.runtime)
  }

  readonly read: ReadSecretKeys = () => this.#read()

  /** From now on, the file is read in the background. If it hangs, the last keys stay in use. */
  follow(): Stop {
    this.#read = remembered(secretKeysFrom(this.#config, this.#context.runtime))
    if (this.#config.secretKeys !== null) return async () => {}
    const stopping = new AbortController()
    const stop = repeat(this.#context, 'reading the key file', checkMs, () => this.#check(stopping.signal))
    return () => {
      stopping.abort()
      return stop()
    }
  }

  async #check(signal: AbortSignal): Promise<void> {
    const config = this.#config
    const path = keyFileOf(config)
    const folder = config.secretKeyFile === null ? config.dataDir : dirname(path)
    try {
      const { ino, ctimeMs, size, mode } = await fileCalls.run(folder, () => stat(path), { signal })
      const version = `${ino} ${ctimeMs} ${size}`
      if (version === this.#version) return
      const text = await fileCalls.run(folder, () => readFile(path, 'utf8'), { signal })
      const keys = secretKeysOf(parseKeyFile(config, text, mode), this.#context.runtime)
      this.#read = () => keys
      this.#version = version
    } catch (cause) {
      if (cause instanceof HungFolderError || signal.aborted) throw cause
      this.#version = null
      this.#read = () => {
        throw unreadableKeys(config, cause)
      }
    }
  }
}
