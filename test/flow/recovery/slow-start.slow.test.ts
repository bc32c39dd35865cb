/** A step of the start that times out on a busy machine is repeated. */
import { once } from 'node:events'
import { rmSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { expect, onTestFinished, test } from 'vitest'
import { silentLogger } from '../../../common/log.ts'
import { systemRuntime as runtime } from '../../../common/runtime.ts'
import { startCoordinator } from '../../../coordinator/app.ts'
import { readCoordinatorConfig } from '../../../coordinator/config.ts'
import { connect } from '../../../coordinator/store/db/connection.ts'
import { lockMigrations } from '../../../coordinator/store/db/migrate.ts'
import { runningConnection } from '../../../coordinator/store/embedded/embedded.ts'
import { createApi, patiently } from '../../../demo/api.ts'
import { freePort } from '../../../demo/free-port.ts'
import { openFolder } from '../../support/damage.ts'
import { adminSession } from '../../support/database/address.ts'
import { fastRuntime } from '../../support/fast-runtime.ts'
import { recordingLogger } from '../../support/probe/probe-parts.ts'

test('the coordinator starts although its embedded database cancels and drops its statements', async () => {
  const dataDir = openFolder()
  onTestFinished(() => rmSync(dataDir, { recursive: true }))
  const config = readCoordinatorConfig({
    DATA_DIR: dataDir,
    HOST: '127.0.0.1',
    PORT: String(await freePort()),
    MAILSCOUT_DNS: '127.0.0.1:1',
  })
  const { logger, logged } = recordingLogger()
  const starting = startCoordinator({ config, runtime, logger, write() {}, onFatal() {} })
  onTestFinished(async () => (await starting).stop())
  await logged('the embedded PostgreSQL is ready')
  const address = await runningConnection({ dataDir, runtime, logger: silentLogger })
  const pool = connect(address, adminSession)
  onTestFinished(() => pool.end({ timeout: 0 }))
  await pool.begin(async (sql) => {
    await lockMigrations(sql)
    // To the client, these two look like a statement timeout and a missed deadline.
    for (const interrupt of ['pg_cancel_backend', 'pg_terminate_backend']) {
      const waiters = () =>
        sql`select ${sql(interrupt)}(pid) from pg_locks where locktype = 'advisory' and not granted`
      await expect.poll(waiters).toHaveLength(1)
      await Promise.race([logged('trying again'), starting])
    }
  })
  await starting
})

test('the demo repeats a step while the coordinator is busy, but not one that it rejects', async () => {
  const statuses = [503, 0, 200, 400]
  const server = createServer((request, response) => {
    const status = statuses.shift()
    if (status) response.writeHead(status).end('"answer"')
    else request.socket.destroy()
  }).listen(0, '127.0.0.1')
  onTestFinished(() => void server.close())
  await once(server, 'listening')
  const api = createApi(`http://127.0.0.1:${(server.address() as AddressInfo).port}`, 'key', null)
  const reasons: string[] = []
  const ask = () =>
    patiently(
      () => api.get('/v1/me'),
      fastRuntime(1000),
      (reason) => reasons.push(reason),
    )
  expect(await ask()).toBe('answer')
  await expect(ask()).rejects.toThrow('returned 400')
  expect(reasons).toHaveLength(2)
})
