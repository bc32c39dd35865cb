/** `npm run dev` in a copy of the sources, so that a test or benchmark can edit them. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { freePort } from '../../../demo/free-port.ts'
import { copyCheckout } from '../checkout.ts'
import { openFolder } from '../damage.ts'
import { untilRunning } from './running.ts'

export async function startDevCopy() {
  const root = copyCheckout(openFolder())
  const PORT = String(await freePort())
  const env = { PATH: process.env.PATH, PORT, MAILSCOUT_DNS: '127.0.0.1:1', MAILSCOUT_NTP: 'off' }
  const child = spawn(process.execPath, [join(root, 'scripts/dev/main.ts')], { env })
  const exited = once(child, 'exit')
  const output = await untilRunning(child)
  const [dashboard = '', key = ''] = /http:\S+#key=(\S+)/.exec(output()) ?? []
  return {
    output,
    address: `http://localhost:${PORT}`,
    dashboard,
    key,
    /** Saves by renaming, as many editors do. */
    edit(file: string, from: string, to: string): void {
      const path = join(root, file)
      const text = readFileSync(path, 'utf8')
      if (!text.includes(from)) throw new Error(`${file} does not contain ${from}`)
      writeFileSync(`${path}~`, text.replace(from, to))
      renameSync(`${path}~`, path)
    },
    async stop(): Promise<void> {
      child.kill()
      await exited
      const isDatabaseLeft = existsSync(join(root, 'data/dev/coordinator/postgres/data/postmaster.pid'))
      rmSync(root, { recursive: true })
      if (isDatabaseLeft) throw new Error('npm run dev has left its database running')
    },
  }
}

export const component = 'coordinator/web/views/monitors/monitor-detail.tsx'
export const healthRoute = 'coordinator/api/operations/operations.ts'

/** Whether the coordinator behind Vite answers at this path. */
export const answersAt = async (address: string, path: string): Promise<boolean> =>
  (await fetch(`${address}${path}`)).ok
