/** A fake deliverability thread. A task's domain selects how it fails. */
import { parentPort } from 'node:worker_threads'

parentPort?.on('message', ({ id, input }: { id: number; input: { domain: string } }) => {
  if (input.domain === 'crash') throw new Error('crashed on purpose')
  if (input.domain === 'hang') Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0)
  if (input.domain === 'leak') for (const kept: number[][] = []; ;) kept.push(new Array(100_000).fill(0.5))
  parentPort?.postMessage(
    input.domain === 'error' ? { id, error: 'failed on purpose' } : { id, output: 'done' },
  )
})
