/** Several hosts in one URL, against a real primary and standby. The last tests promote the standby. */
import { once } from 'node:events'
import { type AddressInfo, createServer } from 'node:net'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { silentLogger as logger } from '../../../common/log.ts'
import { systemRuntime as runtime } from '../../../common/runtime.ts'
import { asAdministrator } from '../../../coordinator/store/db/database.ts'
import { freePort } from '../../support/free-port.ts'
import { ask, TcpPostgres } from '../../support/tcp-postgres.ts'

const first = new TcpPostgres()
let second: TcpPostgres
const silent = createServer((socket) => socket.resume())
const ports = { first: 0, second: 0, silent: 0, closed: 0 }
type Name = keyof typeof ports

beforeAll(async () => {
  await first.start()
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

test('without a primary, the error says what each host answered', async () => {
  const address = urlOf(['closed', 'second', 'silent'], 'connect_timeout=1')
  await expect(
    asAdministrator({ address, logger, runtime, waitMs: 0 }, async () => {}),
  ).rejects.toMatchObject({
    code: 'DATABASE_UNAVAILABLE',
    message: expect.stringMatching(/^(?!.*secret).*ECONNREFUSED.*it is a standby.*no answer within 1 s/),
  })
})

test('a former primary that still takes writes loses to its successor', async () => {
  await second.administer('select pg_promote()')
  expect(await ask(urlOf(['first', 'second']), whichPort)).toEqual([{ port: ports.second }])
})
