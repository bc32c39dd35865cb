import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { onTestFinished } from 'vitest'
import { createApi } from '../../../demo/api.ts'
import { freePort } from '../../../demo/free-port.ts'
import { patienceMs } from '../patience.ts'
import { untilRunning } from './running.ts'

/** Runs the demo of `npm start` until the test ends. */
export async function startDemo(DATA_DIR: string) {
  const PORT = String(await freePort())
  const { PATH, NODE_COMPILE_CACHE } = process.env
  const env = { PATH, NODE_COMPILE_CACHE, DATA_DIR, PORT, MAILSCOUT_DNS: '127.0.0.1:1' }
  const child = spawn(process.execPath, [join(import.meta.dirname, '../../../demo/main.ts')], { env })
  const exited = once(child, 'exit')
  const stop = async () => {
    child.kill()
    await exited
  }
  onTestFinished(stop)
  await untilRunning(child)
  const { operatorKey, ports } = JSON.parse(readFileSync(join(DATA_DIR, 'trial.json'), 'utf8'))
  return { stop, port: PORT, ports, api: createApi(`http://127.0.0.1:${PORT}`, operatorKey, patienceMs) }
}
