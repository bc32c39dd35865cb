/** The cases mostly wait for mail and timers, so two labs at once take little more than half the time. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { basename, join } from 'node:path'
import { createInterface } from 'node:readline'

/** About half of the time. The last two both pack the checkout, so they must share a lab. */
const ofFirstLab = ['outages.ts', 'survival.ts', 'one-host.ts', 'package.ts']

/** Returns the exit status. All packages must be installed already (lab/case-packages.ts). */
export async function runInTwoLabs(files: readonly string[], flags: readonly string[]): Promise<number> {
  const others = files.map((file) => basename(file)).filter((name) => !ofFirstLab.includes(name))
  const ends = await Promise.all([run('1', [...flags, ...ofFirstLab]), run('2', [...flags, ...others])])
  for (const { lastLine } of ends) console.log(lastLine)
  return ends.every(({ status }) => status === 0) ? 0 : 1
}

async function run(lab: string, words: string[]): Promise<{ status: unknown; lastLine: string }> {
  const child = spawn(process.execPath, [join(import.meta.dirname, 'main.ts'), ...words], {
    stdio: ['ignore', 'pipe', 'inherit'],
  })
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.on(signal, () => child.kill(signal))
  let lastLine = ''
  createInterface(child.stdout).on('line', (line) => {
    lastLine = `[lab ${lab}] ${line}`
    console.log(lastLine)
  })
  const [status] = await once(child, 'close')
  return { status, lastLine }
}
