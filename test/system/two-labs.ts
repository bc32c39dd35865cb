/** The cases mostly wait for mail and timers, so two labs at once take little more than half the time. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import { createInterface } from 'node:readline'

/** About half of the time. The last three all build in the checkout, so they must share a lab. */
const ofFirstLab = ['outages.ts', 'survival.ts', 'one-host.ts', 'package.ts', 'wizard.ts']
/** These use real timings, the whole machine or large packages, and run as separate parts of `test:all`. */
const separate = [
  'quick.ts',
  'defaults.ts',
  'many-domains.ts',
  'stuck-mail.ts',
  'reporter-limits.ts',
  'dmarc-reports.ts',
]
const cases = readdirSync(join(import.meta.dirname, 'cases')).filter((name) => !separate.includes(name))

type Labs = readonly (readonly string[])[]
export const allLabs: Labs = [ofFirstLab, cases.filter((name) => !ofFirstLab.includes(name))]
/** From a test message to an alert, on each path that most installations depend on. */
export const coreLabs: Labs = [
  ['round-trips.ts', 'gateways.ts', 'sms-replies.ts', 'smtp-alerts.ts'],
  ['services.ts'],
]

const repeatedLines = 80

/** Returns the exit status. All packages must be installed already (lab/case-packages.ts). */
export async function runInTwoLabs(labs: Labs, flags: readonly string[]): Promise<number> {
  const ends = await Promise.all(labs.map((names, index) => run(index + 1, [...flags, ...names])))
  // The other lab's output may have buried why one failed, and CI services often show only the end.
  for (const { status, lines } of ends) if (status !== 0) console.log(lines.slice(-repeatedLines).join('\n'))
  for (const { status, lines } of ends) if (status === 0) console.log(lines.at(-1))
  return ends.every(({ status }) => status === 0) ? 0 : 1
}

async function run(lab: number, text: string[]): Promise<{ status: unknown; lines: string[] }> {
  const child = spawn(process.execPath, [join(import.meta.dirname, 'main.ts'), ...text], {
    stdio: ['ignore', 'pipe', 'pipe'],
  })
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.on(signal, () => child.kill(signal))
  const lines: string[] = []
  for (const output of [child.stdout, child.stderr]) {
    createInterface(output).on('line', (line) => {
      lines.push(`[lab ${lab}] ${line}`)
      console.log(lines.at(-1))
    })
  }
  const [status] = await once(child, 'close')
  return { status, lines }
}
