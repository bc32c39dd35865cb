/** `npm run trial:break` stops the customer's mail server in a running demo; `trial:mend` restarts it. */
import { writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { commands, runningDemo } from './process.ts'

const command = process.argv[2] ?? ''
const dataDir = resolve(process.env.DATA_DIR ?? join(import.meta.dirname, '..', 'data'))

if (command !== 'break' && command !== 'mend') throw new Error('expected break or mend')
// `npm run dev` keeps its data in a subfolder.
for (const folder of [dataDir, join(dataDir, 'dev')]) {
  const pid = await runningDemo(join(folder, 'trial.pid'))
  if (pid === undefined) continue
  writeFileSync(join(folder, 'trial.order'), command)
  process.kill(pid, 'SIGUSR2')
  process.exit()
}
console.error(`No demo is running with the data in ${dataDir}: start one with ${commands.start}.`)
process.exitCode = 1
