/** Installs missing packages, runs trial.ts in its own network namespace, and always removes the lab. */

import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { readCommandLine } from '../../support/command-line.ts'
import { install } from '../system/lab/install.ts'
import { directoryOf, removeLeftovers, removeRun } from '../system/lab/lab.ts'
import { options } from './options.ts'
import { clusterPackages } from './packages.ts'

const usage = 'Usage: npm run test:all -- cluster [--failures N] [--seed S] [--json] [--keep]'
const { values } = readCommandLine(usage, { options })
install(clusterPackages)
removeLeftovers()
const runId = String(process.pid)
const command = [process.execPath, join(import.meta.dirname, 'trial.ts'), '--run', runId]
const trial = spawn('unshare', ['--net', ...command, ...process.argv.slice(2)], { stdio: 'inherit' })
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.on(signal, () => trial.kill('SIGKILL'))
const [status] = await once(trial, 'exit')
const keepFiles = status === 1 || values.keep
removeRun(runId, keepFiles)
if (keepFiles) console.error(`logs and history are kept in ${directoryOf(runId)}`)
process.exit(status ?? 1)
