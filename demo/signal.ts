/** `npm run trial:break` stops the customer's mail server in a running demo; `trial:mend` restarts it. */
import { writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { commands, runningDemo } from './process.ts'

const command = process.argv[2] ?? ''
const dataDir = resolve(process.env.DATA_DIR ?? join(import.meta.dirname, '..', 'data'))

if (command !== 'break' && command !== 'mend') throw new Error('expected break or mend')
const pid = await runningDemo(join(dataDir, 'trial.pid'))
if (pid === undefined) {
  console.error(`No demo is running with the data in ${dataDir}: start one with ${commands.start}.`)
  process.exitCode = 1
} else {
  writeFileSync(join(dataDir, 'trial.order'), command)
  process.kill(pid, 'SIGUSR2')
}
