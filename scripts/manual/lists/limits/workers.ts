/** The requests that run in worker processes. */
import { formatDuration } from '../../../../common/durations.ts'
import { readCoordinatorConfig } from '../../../../coordinator/config.ts'
import { queueLimits } from '../../../../coordinator/process/worker-pool/queue.ts'
import { limitTable } from './tables.ts'

const { timeoutMs, heapMb } = readCoordinatorConfig({}).workers
const exceeded = '503 `RESOURCE_LIMIT`'

export const render = (): string =>
  limitTable([
    ['time for a request', `${formatDuration(timeoutMs)}, or \`MAILSCOUT_WORKER_TIMEOUT_S\``, exceeded],
    ['memory for a request', `${heapMb} MB, or \`MAILSCOUT_WORKER_HEAP_MB\``, exceeded],
    ["a customer's requests that wait for a worker", queueLimits.waitingPerOwner, '429'],
    ['time that a request waits for a worker', formatDuration(queueLimits.waitMs), '503'],
  ])
