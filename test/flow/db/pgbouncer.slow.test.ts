/** Behind a real PgBouncer that has only the settings it needs to start. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { silentLogger as logger } from '../../../common/log.ts'
import { systemRuntime as runtime, uuidv7 } from '../../../common/runtime.ts'
import type { Sql } from '../../../coordinator/store/db/connection.ts'
import { openDatabase } from '../../../coordinator/store/db/database.ts'
import { freePort } from '../../../demo/free-port.ts'
import { ask, TcpPostgres } from '../../support/database/tcp-postgres.ts'

const program = '/usr/sbin/pgbouncer'

describe.skipIf(!existsSync(program))('PgBouncer', () => {
  let server: TcpPostgres
  beforeAll(async () => {
    server = await new TcpPostgres().start()
    await server.administer(`create role scout login createrole password 'secret'`)
    await server.administer('create database scout owner scout')
    await server.stop()
    server.write({ 'pg_hba.conf': 'local all all trust\nhost all all all scram-sha-256' })
    await server.start()
  })
  afterAll(() => server?.remove())

  async function startPooler(settings: string): Promise<string> {
    const port = await freePort()
    const file = join(server.directory, 'pooler.ini')
    const users = join(server.directory, 'users')
    writeFileSync(users, '"scout" "secret"\n')
    const lines = [
      ...['[databases]', `scout = host=127.0.0.1 port=${server.port}`, '[pgbouncer]'],
      ...['listen_addr = 127.0.0.1', `listen_port = ${port}`, 'unix_socket_dir ='],
      ...['auth_type = scram-sha-256', `auth_file = ${users}`, settings],
    ]
    writeFileSync(file, `${lines.join('\n')}\n`)
    const pooler = spawn(program, process.getuid?.() === 0 ? ['-u', 'nobody', file] : [file])
    const ended = once(pooler, 'exit')
    onTestFinished(async () => {
      pooler.kill('SIGKILL')
      await ended
    })
    let log = ''
    pooler.stderr.on('data', (bytes) => {
      log += bytes
    })
    await expect.poll(() => log).toContain('process up')
    return `postgres://scout:secret@127.0.0.1:${port}/scout`
  }

  const open = (address: string) => openDatabase({ address, logger, runtime, waitMs: 0 })
  const identity = (sql: Sql) =>
    sql`select current_user as role, current_setting('app.customer', true) as sees`

  test('in session mode, migrations, roles and notifications work', async () => {
    const database = await open(await startPooler('pool_mode = session'))
    onTestFinished(() => database.close())
    const customer = uuidv7(runtime)
    const heard = Promise.withResolvers<string>()
    await database.listen('news', heard.resolve)
    await database.notify('news', 'hello')
    await database.ping()
    expect(await heard.promise).toBe('hello')
    expect(await identity(database.system)).toEqual([{ role: 'mailscout_server', sees: '*' }])
    expect(await database.asCustomer(customer, identity)).toEqual([{ role: 'mailscout_app', sees: customer }])
  })

  test.each([
    'pool_mode = transaction',
    'pool_mode = transaction\ndefault_pool_size = 1',
    'pool_mode = transaction\nserver_round_robin = 1\nmin_pool_size = 3',
    'pool_mode = statement',
  ])('%j is detected and explained', async (settings) => {
    await expect(open(await startPooler(settings))).rejects.toMatchObject({
      code: 'CONFIG_INVALID',
      message: expect.stringMatching(/shared with other clients.*Set pool_mode = session/),
    })
  })

  test('a full pool is named as the likely cause', async () => {
    const url = `${await startPooler('default_pool_size = 1')}?connect_timeout=2`
    const outcomes = await Promise.allSettled([1, 2].map(() => ask(url, 'select pg_sleep(2)')))
    expect(outcomes.flatMap((one) => (one.status === 'rejected' ? [String(one.reason)] : []))).toEqual([
      expect.stringContaining('pool_size'),
    ])
  })

  test.each([
    ['a wrong password', (url: string) => url.replace('secret', 'wrong'), /authentication failed/],
    [
      'options that it does not know',
      (url: string) => `${url}?options=-c+work_mem%3D8MB`,
      /startup parameter/,
    ],
  ])('%s: refused at once', async (_what, change, text) => {
    await expect(open(change(await startPooler('')))).rejects.toMatchObject({
      code: 'CONFIG_INVALID',
      message: expect.stringMatching(text),
    })
  })
})
