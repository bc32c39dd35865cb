/**
 * Runs a real coordinator in its own process on embedded PostgreSQL, and measures the resource use of both.
 */

import { appendFileSync, chmodSync, cpSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { allocatorSettings } from '../../../common/host/allocator.ts'
import { silentLogger as logger } from '../../../common/log.ts'
import { systemRuntime as runtime } from '../../../common/runtime.ts'
import { connect } from '../../../coordinator/store/db/connection.ts'
import { runningConnection, startEmbeddedPostgres } from '../../../coordinator/store/embedded/embedded.ts'
import { createApi } from '../../../demo/api.ts'
import { startChild } from '../../../demo/child.ts'
import { freePort } from '../../../demo/free-port.ts'
import { checkout } from '../../support/checkout.ts'
import { adminSession } from '../../support/database/address.ts'
import { withPreparedDatabase } from '../../support/database/prepared.ts'
import { temporaryDirectory } from '../../support/probe/probe-parts.ts'
import { isSilenceLine, shortSilenceMargin } from '../../support/safety-net.ts'

const key = 'the-key-of-the-operator-of-this-measurement'
const program = 'coordinator/main.ts'
const readyLine = 'coordinator ready'

export type Usage = { pid: number; rss: number; heap: number }

/** `postgres`: settings of its embedded database. `keysFrom`: the data of a coordinator that it joins. */
type Variant = { postgres?: Record<string, string>; keysFrom?: string }

/** `main` is a program that listens on PORT and then prints `ready`. */
export async function startMeasured(
  main: string,
  ready: string,
  settings: Record<string, string> = {},
  { postgres, keysFrom }: Variant = {},
) {
  const printed: string[] = []
  const silences: string[] = []
  const directory = temporaryDirectory()
  chmodSync(directory.path, 0o755)
  if (keysFrom) cpSync(join(keysFrom, 'keys'), join(directory.path, 'keys'), { recursive: true })
  else if (main === program) withPreparedDatabase(directory.path)
  if (postgres) await configureDatabase(directory.path, postgres)
  const port = Number(settings.PORT ?? (await freePort()))
  const usagePort = await freePort()
  const child = startChild({
    name: main,
    root: checkout,
    // With the memory settings of `mailscout coordinator`.
    args: [
      '--max-semi-space-size=16',
      '--expose-gc',
      '--import',
      join(import.meta.dirname, 'inside/tell-usage.ts'),
      main,
    ],
    environment: {
      ...allocatorSettings,
      DATA_DIR: directory.path,
      DATABASE_URL: '',
      MAILSCOUT_DNS: '127.0.0.1:1',
      MAILSCOUT_OPERATOR_KEY: key,
      HOST: '127.0.0.1',
      PORT: String(port),
      USAGE_PORT: String(usagePort),
      ...shortSilenceMargin,
      ...settings,
    },
    show: (line) => printed.push(line),
    onLog: (line) => isSilenceLine(line) && silences.push(line),
    logFile: join(directory.path, 'log'),
  })
  await child.ready(ready)
  return {
    port,
    key,
    printed,
    dataDir: directory.path,
    usage: async () => (await (await fetch(`http://127.0.0.1:${usagePort}`)).json()) as Usage,
    stallMs: async () => Number(await (await fetch(`http://127.0.0.1:${usagePort}/stall`)).text()),
    async stop() {
      await child.stop().then(directory.remove)
      if (silences.length > 0) throw new Error(silences.join('\n'))
    },
  }
}

/** Creates the server's files if there are none, but none of our tables. */
async function configureDatabase(dataDir: string, settings: Record<string, string>): Promise<void> {
  await (await startEmbeddedPostgres({ dataDir, programPath: process.env.PATH, logger, runtime })).stop()
  for (const [name, value] of Object.entries(settings))
    appendFileSync(join(dataDir, 'postgres/data/postgresql.auto.conf'), `${name} = '${value}'\n`)
}

export async function startCoordinator(settings: Record<string, string> = {}, variant: Variant = {}) {
  const measured = await startMeasured(program, readyLine, settings, variant)
  const address = await runningConnection({ dataDir: measured.dataDir, logger, runtime })
  // Its connections close soon, because their memory counts as the database's.
  const admin = connect(address, { ...adminSession, statementMsMax: 0, lockMsMax: 0, idleSeconds: 2 })
  const { pid } = await measured.usage()
  const serverPid = parseInt(readFileSync(join(measured.dataDir, 'postgres/data/postmaster.pid'), 'utf8'), 10)
  return {
    ...measured,
    admin,
    pid,
    api: createApi(`http://127.0.0.1:${measured.port}`, key, 300_000),
    cpuMs: () => cpuMsWithChildren(pid),
    /** The database's part of `cpuMs`. */
    databaseCpuMs: () => cpuMsWithChildren(serverPid),
    /** Another coordinator on this one's database, which knows its connections by `name`. */
    async startAnother(name: string, own: Record<string, string>) {
      const { user, database, host } = address
      const query = `host=${encodeURIComponent(host)}&application_name=${name}`
      const all = { ...own, DATABASE_URL: `postgres://${user}@/${database}?${query}` }
      const other = await startMeasured(program, readyLine, all, { keysFrom: measured.dataDir })
      const usage = await other.usage()
      return { ...other, cpuMs: () => cpuMsWithChildren(usage.pid) }
    },
    stop: () => admin.end().then(measured.stop),
  }
}
export type Coordinator = Awaited<ReturnType<typeof startCoordinator>>

/** Of one core, for the coordinator and its database together. */
export async function cpuPercent({ cpuMs }: Coordinator, seconds: number): Promise<number> {
  const before = cpuMs()
  await pause(seconds * 1000)
  return Math.round((cpuMs() - before) / seconds) / 10
}

export function cpuMsWithChildren(root: number): number {
  const processes = readdirSync('/proc').flatMap((pid) => {
    try {
      // proc(5): field 4 is the parent; fields 14 to 17 are the ticks of the process and its exited children.
      const fields = readFileSync(`/proc/${pid}/stat`, 'utf8')
        .replace(/^.*\) /, '')
        .split(' ')
        .map(Number)
      return { pid: Number(pid), parent: fields[1], ms: 10 * fields.slice(11, 15).reduce((a, b) => a + b) }
    } catch {
      return []
    }
  })
  const of = (pid: number): number =>
    processes.reduce((sum, one) => sum + (one.pid === pid ? one.ms : one.parent === pid ? of(one.pid) : 0), 0)
  return of(root)
}
