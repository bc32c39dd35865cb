/** For `node --import`: prints on exit how much of mailauth (CommonJS) the main thread has loaded. */
import { writeSync } from 'node:fs'
import { createRequire } from 'node:module'
import { isMainThread } from 'node:worker_threads'

if (isMainThread)
  process.on('exit', () => {
    const loaded = Object.keys(createRequire(import.meta.url).cache).filter((file) =>
      file.includes('/mailauth/'),
    )
    writeSync(2, `modules of mailauth in the main thread: ${loaded.length}\n`)
  })
