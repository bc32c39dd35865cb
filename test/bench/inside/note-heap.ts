/** Preloaded into measured processes. Each keeps its heap after garbage collection in HEAP_FOLDER/PID. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'
import { isMainThread } from 'node:worker_threads'

const { HEAP_FOLDER = '', HEAP_EVERY_MS } = process.env

function note(): void {
  setFlagsFromString('--expose-gc')
  runInNewContext('gc')()
  const { heapUsed, arrayBuffers } = process.memoryUsage()
  writeFileSync(join(HEAP_FOLDER, String(process.pid)), String(heapUsed + arrayBuffers))
}

if (isMainThread) setInterval(note, Number(HEAP_EVERY_MS)).unref()
