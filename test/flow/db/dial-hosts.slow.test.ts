/** Several hosts in one URL, against a real primary and standby. The last tests change their roles. */
import { once } from 'node:events'
import { type AddressInfo, connect, createServer } from 'node:net'
import { pipeline } from 'node:stream'
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest'
import { silentLogger as logger } from '../../../common/log.ts'
import { systemRuntime as runtime } from '../../../common/runtime.ts'
import { asAdministrator, openDatabase } from '../../../coordinator/store/db/database.ts'
import { encode } from '../../../coordinator/store/db/driver/dial/wire.ts'
import { freePort } from '../../../demo/free-port.ts'
import { ask, TcpPostgres } from '../../support/database/tcp-postgres.ts'

const first = new TcpPostgres()
let second: TcpPostgres
const silent = createServer((socket) => socket.resume())
const ports = { first: 0, second: 0, silent: 0, closed: 0, relayed: 0 }
type Name = keyof typeof ports

beforeAll(async () => {
  await first.start()
  await (await openDatabase({ address: first.socket, logger, runtime })).close()
  await first.stop()
  first.write({ 'pg_hba.conf': 'local all all trust\nhost all all all trust' })
  second = first.standby()
  await Promise.all([first.start(), second.start(), once(silent.listen(0, '127.0.0.1'), 'listening')])
  const { port } = silent.address() as AddressInfo
  Object.assign(ports, { first: first.port, second: second.port, silent: port, closed: await freePort() })
})
afterAll(async () => {
  silent.close()
  await Promise.all([first.remove(), second?.remove()])
})

const urlOf = (names: Name[], query = '') =>
  `postgres://postgres:secret@${names.map((name) => `127.0.0.1:${ports[name]}`).join(',')}/postgres?${query}`
const whichPort = 'select inet_server_port() as port'

test.each<[Name[], string, Name]>([
  [['second', 'first'], '', 'first'],
  [['closed', 'silent', 'second', 'first'], 'connect_timeout=600', 'first'],
  [['second', 'first'], 'target_session_attrs=primary', 'first'],
  [['first', 'second'], 'target_session_attrs=standby', 'second'],
  [['first', 'second'], 'target_session_attrs=read-only', 'second'],
  [['first', 'second'], 'target_session_attrs=prefer-standby', 'second'],
  [['first', 'closed'], 'target_session_attrs=prefer-standby', 'first'],
  [['second'], '', 'second'],
])('of %j, "%s" finds the %s', async (names, query, found) => {
  expect(await ask(urlOf(names, query), whichPort)).toEqual([{ port: ports[found] }])
})

test('finds the primary on servers that hide their WAL position', async () => {
  await first.administer(
    'create role hosted login; revoke execute on function pg_current_wal_lsn from public',
  )
  const url = urlOf(['second', 'first']).replace('postgres:secret', 'hosted')
  expect(await ask(url, whichPort)).toEqual([{ port: ports.first }])
})

test("Supabase's full pool is a temporary problem, and the error says what to change", async () => {
  const text =
    '(EMAXCONNSESSION) max clients reached in session mode - max clients are limited to pool_size: 15'
  const refusal = encode('E', `SFATAL\0CXX000\0M${text}\0\0`)
  const pooler = createServer((socket) => socket.once('data', () => socket.end(refusal)))
  await once(pooler.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => void pooler.close())
  const address = `postgres://scout@127.0.0.1:${(pooler.address() as AddressInfo).port}/db?sslmode=disable`
  await expect(openDatabase({ address, logger, runtime, waitMs: 0 })).rejects.toMatchObject({
    code: 'DATABASE_UNAVAILABLE',
    message: expect.stringContaining('Raise the pool size'),
  })
})

test('without a primary, the error says what each host answered', async () => {
  const address = urlOf(['closed', 'second', 'silent'], 'connect_timeout=1')
  await expect(
    asAdministrator({ address, logger, runtime, waitMs: 0 }, async () => {}),
  ).rejects.toMatchObject({
    code: 'DATABASE_UNAVAILABLE',
    message: expect.stringMatching(/^(?!.*secret).*ECONNREFUSED.*it is a standby.*no answer within 1 s/),
  })
})

test('all connections switch to the new primary, even if the former one still accepts writes', async () => {
  const database = await openDatabase({ address: urlOf(['first', 'second']), logger, runtime })
  onTestFinished(() => database.close())
  const heard: string[] = []
  const note = (event: string) => void heard.push(event)
  await database.listen('news', note, () => note('listening'))
  await database.ping()
  const port = () => database.system.unsafe(whichPort).then(([row]) => row?.port, String)
  expect(await port()).toBe(ports.first)

  await second.administer('select pg_promote()')
  await expect.poll(() => ask(urlOf(['first', 'second']), whichPort)).toEqual([{ port: ports.second }])
  // Only the write check is forced to reconnect, and it then finds nothing wrong.
  await first.administer(`
    select pg_terminate_backend(pid) from pg_stat_activity where application_name = 'mailscout write check'`)
  await expect.poll(port).toBe(ports.second)
  await expect.poll(() => heard).toEqual(['listening', 'listening'])
  await second.administer(`notify news, 'hello'`)
  await expect.poll(() => heard.at(-1)).toBe('hello')
})

test('a known new primary is waited for if it is slow, and abandoned if it is gone', async () => {
  let delayMs = 0
  const relay = createServer((client) => {
    setTimeout(() => pipeline(client, connect(ports.second, '127.0.0.1'), client, () => {}), delayMs)
  })
  await once(relay.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => void relay.close())
  ports.relayed = (relay.address() as AddressInfo).port
  const found = () => ask(urlOf(['first', 'relayed'], 'connect_timeout=20'), whichPort)
  await expect.poll(found).toEqual([{ port: ports.second }])

  delayMs = 1_000
  expect(await found()).toEqual([{ port: ports.second }])
  relay.close()
  expect(await found()).toEqual([{ port: ports.first }])
})

test('a primary that has lost its synchronous standby is not ready, and can still shut down', async () => {
  const database = await openDatabase({ address: urlOf(['first']), logger, runtime })
  onTestFinished(() => database.close())
  await database.ping()
  await first.administer(`alter system set synchronous_standby_names = 'gone'`)
  await first.administer('select pg_reload_conf()')
  onTestFinished(async () => {
    await first.administer('alter system reset all')
    await first.administer('select pg_reload_conf()')
  })
  await expect.poll(() => database.problem(), { timeout: 10_000 }).toBe('unavailable')
  // A shutdown terminates each session like this, and waits for it to end.
  const ended = await first.administer(`
    select pg_terminate_backend(pid, 3000) as has_ended from pg_stat_activity
    where application_name = 'mailscout write check'`)
  expect(ended).toEqual([{ has_ended: true }])
})
