/** The thread that notices a blocked main thread. It loads the channels only then, to save their memory. */
import { parentPort, workerData } from 'node:worker_threads'
import { hangMs, readCpuWaitMs, watchForHangs } from '../../../common/host/hangs.ts'
import { killThisProcess } from '../../../common/host/kill.ts'
import { systemRuntime as runtime } from '../../../common/runtime.ts'
import type { HangSetup } from './setup.ts'

/** Long enough for several gateways to time out. The restart must come even if the alert hangs too. */
const alertMsMax = 60_000

const setup = workerData as HangSetup
const beats = () => Atomics.load(setup.beats, 0)

parentPort?.on('message', (stored: HangSetup['stored']) => {
  setup.stored = stored
})

watchForHangs(runtime, { beats, cpuWaitMs: () => readCpuWaitMs('self') }, async () => {
  const sinceMs = runtime.monotonicMs() - hangMs
  const lastBeat = beats()
  const isBlocked = () => beats() === lastBeat
  const exit = () => {
    if (setup.exitsOnHang && isBlocked()) killThisProcess()
  }
  const cancel = runtime.setTimer(alertMsMax, exit)
  try {
    const { alertOfHang } = await import('./alert.ts')
    if (await alertOfHang(setup, sinceMs, isBlocked)) parentPort?.postMessage(sinceMs)
  } finally {
    cancel()
    exit()
  }
})
