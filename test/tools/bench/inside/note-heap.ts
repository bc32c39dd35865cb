/** Preloaded into measured processes. Each keeps its heap after garbage collection in HEAP_FOLDER/PID. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { getHeapSpaceStatistics, setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'
import { isMainThread } from 'node:worker_threads'

const { HEAP_FOLDER = '', HEAP_EVERY_MS } = process.env

/** V8 goes on compiling rarely used functions for hours. That ends by itself, and counts as resident memory. */
const compiledCode = /code|trusted/

function note(): void {
  setFlagsFromString('--expose-gc')
  runInNewContext('gc')()
  const data = getHeapSpaceStatistics()
    .filter(({ space_name }) => !compiledCode.test(space_name))
    .reduce((sum, { space_used_size }) => sum + space_used_size, process.memoryUsage().arrayBuffers)
  writeFileSync(join(HEAP_FOLDER, String(process.pid)), String(data))
}

if (isMainThread) setInterval(note, Number(HEAP_EVERY_MS)).unref()
