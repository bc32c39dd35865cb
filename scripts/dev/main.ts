/**
 * `npm run dev`: the demo, in DATA_DIR/dev. This process keeps the database and Vite
 * running, and restarts the coordinator, the probes or the responders when their code changes.
 */
import { join, resolve } from 'node:path'
import { errorMessage } from '../../common/errors.ts'
import { systemRuntime as runtime } from '../../common/runtime.ts'
import { terminalLogger } from '../../common/terminal-log.ts'
import { type EmbeddedPostgres, startEmbeddedPostgres } from '../../coordinator/store/embedded/embedded.ts'
import { Demo } from '../../demo/demo.ts'
import { freePort } from '../../demo/free-port.ts'
import { commands } from '../../demo/process.ts'
import { buildProbe } from '../build-probe.ts'
import { buildResponder } from '../build-responder.ts'
import { startDashboard } from './dashboard.ts'
import { problemIn } from './log.ts'
import { restartOnChange } from './restart.ts'

const root = join(import.meta.dirname, '../..')
const dataDir = resolve(process.env.DATA_DIR ?? join(root, 'data'), 'dev')
const port = Number(process.env.PORT ?? 8080)
const host = process.env.HOST ?? '127.0.0.1'
const address = `http://localhost:${port}`

// The child processes inherit it, and a restart then compiles only what has changed.
process.env.NODE_COMPILE_CACHE ??= join(root, '.vitest/compiled')

const demo = new Demo({
  dataDir,
  onExit: ({ name }, how) => console.error(`  ${name} has exited (${how})`),
  onLog(name, line) {
    const problem = problemIn(line)
    if (problem !== null) console.error(`  ${name}: ${problem}`)
  },
})
let database: EmbeddedPostgres | undefined
let stopWatching = async () => {}
let stopping = false
for (const signal of ['SIGTERM', 'SIGINT', 'SIGHUP'] as const) process.on(signal, () => void stop(0))

try {
  await start()
} catch (error) {
  if (!stopping) console.error(`\n  Mailscout did not start: ${errorMessage(error)}\n`)
  await stop(1)
}

async function start(): Promise<void> {
  await demo.claim(port, host, 'npm run dev')
  database = await startEmbeddedPostgres({
    dataDir: join(dataDir, 'coordinator'),
    programPath: process.env.PATH,
    logger: terminalLogger('', 'warn'),
    runtime,
  })
  const { user, host: sockets, port: socketPort, database: name } = database.connection
  const DATABASE_URL = `postgres://${user}@${encodeURIComponent(sockets)}:${socketPort}/${name}`
  const coordinatorPort = await freePort()
  const [started, { watcher }] = await Promise.all([
    demo.start({ PORT: String(coordinatorPort), HOST: '127.0.0.1', PUBLIC_URL: address, DATABASE_URL }),
    startDashboard({ port, host, coordinatorPort }),
    buildResponder(),
    buildProbe(),
  ])
  await started.addSamples()
  stopWatching = restartOnChange(watcher, root, demo.parts)
  console.log(`
  Mailscout is running, and follows your changes.

    Dashboard   ${address}/#key=${encodeURIComponent(started.state.operatorKey)}
    Database    psql '${DATABASE_URL}'
    Logs        ${join(dataDir, 'logs')}
    An outage   ${commands.break}, and ${commands.mend}

  SMS alerts and errors appear here. Ctrl-C stops everything. To start over, delete ${dataDir}.
`)
}

async function stop(code: number): Promise<void> {
  if (stopping) return
  stopping = true
  await stopWatching()
  await demo.stop()
  await database?.stop()
  process.exit(code)
}
