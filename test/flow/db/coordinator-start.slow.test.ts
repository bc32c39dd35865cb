/** The database disappears while a coordinator starts. Either may be killed at any moment. */
import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { type TestContext, test } from 'vitest'
import { freePort } from '../../../demo/free-port.ts'
import { freshDatabase } from '../../support/database/database.ts'
import { DatabaseRelay } from '../../support/database/relay.ts'
import { firstInGate } from '../../support/thorough.ts'

/** Starts a coordinator on its own database, which disappears when this statement is first sent. */
async function start(
  { onTestFinished }: TestContext,
  statement: string | null,
  settings: Record<string, string> = {},
): Promise<{ child: ChildProcess; relay: DatabaseRelay }> {
  const own = await freshDatabase()
  onTestFinished(() => own.drop())
  const relay = await DatabaseRelay.before(own.address, statement)
  onTestFinished(() => relay.close())
  const dataDir = await mkdtemp(join(tmpdir(), 'mailscout-start-'))
  onTestFinished(() => rm(dataDir, { recursive: true, force: true }))
  const child = spawn(process.execPath, ['coordinator/main.ts'], {
    cwd: join(import.meta.dirname, '../../..'),
    env: {
      PATH: process.env.PATH,
      NODE_COMPILE_CACHE: process.env.NODE_COMPILE_CACHE,
      PORT: String(await freePort()),
      HOST: '127.0.0.1',
      DATA_DIR: dataDir,
      DATABASE_URL: relay.url,
      ...settings,
    },
    stdio: ['ignore', 'pipe', 'inherit'],
  })
  onTestFinished(() => {
    child.kill('SIGKILL')
  })
  return { child, relay }
}

/** Collects output lines until one contains `last` or the process exits. */
async function untilReady(child: ChildProcess, last = 'coordinator ready'): Promise<string[]> {
  const lines: string[] = []
  if (child.stdout === null) throw new Error('its output is not read')
  for await (const line of createInterface({ input: child.stdout })) {
    lines.push(line)
    if (line.includes(last)) break
  }
  return lines
}

// Concurrent, because each test spends most of its time waiting.
test.concurrent.for(firstInGate(1, ['insert into coordinators', 'pg_catalog.pg_type', 'listen "judge"']))(
  'the coordinator waits for a database that disappears at »%s«, and then starts',
  async (statement, context) => {
    const { expect } = context
    const { child, relay } = await start(context, statement)
    const lines = await untilReady(child)
    expect(lines.at(-1)).toContain('coordinator ready')
    expect(relay.refusing).toBe(0)
    child.kill('SIGTERM')
    expect((await once(child, 'exit'))[0]).toBe(0)
  },
)

test.concurrent('startup reports misspelled settings, and what would prevent alerts in an outage', async (context) => {
  const { expect } = context
  const { child } = await start(context, null, { MAILSCOUT_SMS_GATEWAY: '[]' })
  const lines = await untilReady(child, 'for how to fix this')
  const said = lines.flatMap((line) => (line.startsWith('{') ? [String(JSON.parse(line).msg)] : []))
  expect(said[0]).toBe(
    'MAILSCOUT_SMS_GATEWAY is set but not recognized: did you mean MAILSCOUT_SMS_GATEWAYS?',
  )
  expect(said).toContain(
    "not ready: SMS gateways: None is configured: SMS are only printed in Mailscout's output. No alert can reach a phone.",
  )
  child.kill('SIGTERM')
  expect((await once(child, 'exit'))[0]).toBe(0)
})
