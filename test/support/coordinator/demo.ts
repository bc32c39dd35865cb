import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { createApi } from '../../../demo/api.ts'
import type { BarParts } from '../../../demo/bar/view.ts'
import { freePort } from '../../../demo/free-port.ts'
import { until } from '../../installations/system/lab/until.ts'
import { patienceMs } from '../patience.ts'
import { untilRunning } from './running.ts'

export type Demo = Awaited<ReturnType<typeof startDemo>>

/** Runs the demo of `npm start`. `atEnd` gets the function that stops it, such as Vitest's `onTestFinished`. */
export async function startDemo(DATA_DIR: string, atEnd: (stop: () => Promise<void>) => void) {
  const PORT = String(await freePort())
  const { PATH, NODE_COMPILE_CACHE } = process.env
  const env = { PATH, NODE_COMPILE_CACHE, DATA_DIR, PORT, MAILSCOUT_DNS: '127.0.0.1:1' }
  const child = spawn(process.execPath, [join(import.meta.dirname, '../../../demo/main.ts')], { env })
  const exited = once(child, 'exit')
  const stop = async () => {
    child.kill()
    await exited
  }
  atEnd(stop)
  const output = await untilRunning(child)
  const { operatorKey, ports } = JSON.parse(readFileSync(join(DATA_DIR, 'trial.json'), 'utf8'))
  const url = `http://localhost:${PORT}`
  const api = createApi(`http://127.0.0.1:${PORT}`, operatorKey, patienceMs)
  const awaitSamples = () =>
    until('the sample data', async () => !(await api.get<BarParts>('/demo/bar')).is_preparing, {
      // This takes half of the usual limit even on an idle machine.
      withinMs: 3 * patienceMs,
    })
  return {
    stop,
    output,
    awaitSamples,
    port: PORT,
    ports,
    api,
    url,
    operatorKey,
    dashboard: `${url}/#key=${operatorKey}`,
  }
}
