/**
 * For NODE_OPTIONS=--import. SIGUSR2 blocks a process in a system call, until something is written to the pipe
 * at BLOCKING_PIPE. It also prints each synchronous file call of the coordinator's main thread below
 * WATCHED_FOLDER.
 */
import fs from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import { isMainThread } from 'node:worker_threads'

const { BLOCKING_PIPE = '', WATCHED_FOLDER = '' } = process.env
const { readFileSync } = fs

if (isMainThread) process.on('SIGUSR2', () => readFileSync(BLOCKING_PIPE))

if (isMainThread && process.argv[1]?.endsWith('bin/serve.ts')) {
  for (const [name, original] of Object.entries(fs).filter(
    ([name, value]) => name.endsWith('Sync') && value,
  )) {
    const apply = (target: () => unknown, self: unknown, args: unknown[]) => {
      if (String(args[0]).startsWith(WATCHED_FOLDER)) console.log(`synchronous ${name} ${args[0]}`)
      return Reflect.apply(target, self, args)
    }
    Reflect.set(fs, name, new Proxy(original as () => unknown, { apply }))
  }
  syncBuiltinESMExports()
}
