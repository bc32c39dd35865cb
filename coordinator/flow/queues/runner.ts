/**
 * Runs the queues. One statement a second asks all of them for due work. A database notification or a known
 * due time only shortens that wait, so a lost notification costs a second at most.
 */
import { reportFailure, type Stop } from '../../helpers/background.ts'
import { queueStatesOf, readNextDue } from '../../store/queues/due-rows.ts'
import type { DatabaseContext } from '../context.ts'
import { Batches } from './batches.ts'
import type { Queue } from './queue.ts'
import { pollMs, Worker } from './worker.ts'

export type Runner = {
  /** For how long each queue that alerts wait for has made no progress, by the name of its worker. */
  stalledMs(): Record<string, number>
  /** Finishes what is running, and takes no more work. */
  stop: Stop
}

type Running = { queue: Queue; batches: Batches<unknown>; worker: Worker; vitalMs: number }

export async function startRunner(context: DatabaseContext, queues: readonly Queue[]): Promise<Runner> {
  const stopping = new AbortController()
  const all = queues.map((queue) => assemble(context, queue, stopping.signal))
  const stops = [startPolling(context, all)]
  const stop = async () => {
    stopping.abort()
    for (const stopOne of stops) await stopOne()
    await Promise.all(all.map(({ worker, batches }) => worker.stopped().then(() => batches.settled())))
  }
  try {
    for (const { queue, worker } of all) {
      const wake = () => worker.wake()
      if (queue.urgent) stops.push(await context.database.listen(queue.urgent.channel, wake, wake))
    }
  } catch (error) {
    // Startup is retried, and then starts another runner.
    await stop()
    throw error
  }
  const stalledMs = () =>
    all.flatMap(({ queue: { urgent }, worker, vitalMs }) =>
      urgent ? [[urgent.worker, Math.max(worker.stalledMs, vitalMs)] as const] : [],
    )
  return { stalledMs: () => Object.fromEntries(stalledMs()), stop }
}

function assemble(context: DatabaseContext, queue: Queue, signal: AbortSignal): Running {
  const { database, runtime, logger } = context
  const { rows, urgent, lanes = () => 1 } = queue
  const onError = (error: unknown, item?: string) => reportFailure(logger, rows.queue, error, { item })
  const batches = new Batches(context, queue, {
    signal,
    onError,
    onProgress: () => worker.noteProgress(),
    onRoom: () => worker.wake(),
  })
  const worker: Worker = new Worker({
    runtime,
    signal,
    lanes,
    onError,
    runBatch: () => batches.next(),
    nextDue: urgent && (() => urgent.nextDue?.(batches.inHand) ?? readNextDue(database.system, rows)),
  })
  return { queue, batches, worker, vitalMs: 0 }
}

function startPolling({ database, runtime, logger }: DatabaseContext, all: readonly Running[]): Stop {
  const readStates = queueStatesOf(
    database.system,
    all.map(({ queue }) => queue.rows),
  )
  let polling: Promise<void> | null = null
  // One locked or damaged table stops the poll, and must not stop the other queues.
  const wakeAll = () => {
    for (const { worker } of all) worker.wake()
  }
  const poll = async () => {
    try {
      const stateOf = await readStates()
      for (const { queue, batches, worker } of all) {
        const { lag_ms, failing } = stateOf(queue.rows)
        batches.noteFailing(failing)
        worker.observe(lag_ms)
      }
    } catch (error) {
      logger.debug({ err: error }, 'the poll for due work failed')
      wakeAll()
    }
    polling = null
  }
  let cancel = () => {}
  const tick = () => {
    cancel = runtime.setTimer(pollMs, tick)
    for (const one of all) {
      one.worker.countPoll()
      one.vitalMs = one.batches.hasFailingVital ? one.vitalMs + pollMs : 0
    }
    if (polling === null) polling = poll()
    else wakeAll()
  }
  tick()
  return async () => {
    cancel()
    await polling
  }
}
