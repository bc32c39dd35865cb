/** A whole coordinator on a real database, whose clock the test moves. */

import { EventEmitter, once } from 'node:events'
import { mkdtemp, rm } from 'node:fs/promises'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { pino } from 'pino'
import { expect, onTestFinished, test } from 'vitest'
import { systemRuntime } from '../../../common/runtime.ts'
import { startCoordinator } from '../../../coordinator/app.ts'
import { readCoordinatorConfig } from '../../../coordinator/config.ts'
import { freePort } from '../../../demo/free-port.ts'
import { freshDatabase } from '../../support/database/database.ts'
import { DatabaseRelay } from '../../support/database/relay.ts'
import { FakeRuntime } from '../../support/fake-runtime.ts'
import { startChatProviders } from '../../support/notifications/chat-providers.ts'

const operatorKey = 'the-key-of-the-operator-of-this-test'

async function installation() {
  const own = await freshDatabase()
  onTestFinished(() => own.drop())
  const relay = await DatabaseRelay.before(own.address, null)
  onTestFinished(() => relay.close())
  const dataDir = await mkdtemp(join(tmpdir(), 'mailscout-self-'))
  onTestFinished(() => rm(dataDir, { recursive: true, force: true }))
  const seen = { heartbeats: 0, printed: '' }
  const log = new EventEmitter()
  const logger = pino({}, { write: (line) => log.emit(JSON.parse(line).msg) })
  const service = createServer((_request, response) => response.end(String(++seen.heartbeats)))
  await once(service.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => void service.close())
  const config = readCoordinatorConfig({
    PORT: String(await freePort()),
    HOST: '127.0.0.1',
    DATA_DIR: dataDir,
    DATABASE_URL: relay.url,
    MAILSCOUT_OPERATOR_KEY: operatorKey,
    MAILSCOUT_TRIAL: 'on',
    MAILSCOUT_OPERATOR_PHONE: '+61400000001',
    MAILSCOUT_HEARTBEAT_URL: `http://127.0.0.1:${(service.address() as AddressInfo).port}/ping`,
  })
  const runtime = Object.assign(new FakeRuntime({ wallMs: systemRuntime.wallMs() }), {
    randomBytes: systemRuntime.randomBytes,
  })
  const write = (text: string) => {
    seen.printed += text.replace(/\s*│\s*/g, ' ').replace(/\s+/g, ' ')
  }
  const readyz = async () => (await fetch(`http://127.0.0.1:${config.port}/readyz`)).status
  return {
    own,
    relay,
    seen,
    readyz,
    runtime,
    nextFailedStart: () => once(log, 'database error during startup; trying again'),
    sms: () => seen.printed.match(/MAILSCOUT (DOWN|UP) [^└]*/g) ?? [],
    async start() {
      const running = await startCoordinator({ config, runtime, logger, write, onFatal: () => {} })
      onTestFinished(running.stop)
      return running
    },
    changeSettings: (settings: object) =>
      fetch(`http://127.0.0.1:${config.port}/v1/settings`, {
        method: 'PATCH',
        headers: { authorization: `Bearer ${operatorKey}`, 'content-type': 'application/json' },
        body: JSON.stringify(settings),
      }),
    /** Advances the clock one second at a time, with a write check in each, so that responses keep up. */
    async until(isThere: () => boolean) {
      while (!isThere()) {
        await runtime.advanceAsync(1_000)
        await readyz()
      }
    },
  }
}

test('a coordinator that starts without its database alerts, waits, and reports the recovery', async () => {
  const { own, relay, seen, sms, start, until, readyz, runtime, nextFailedStart } = await installation()
  const [{ name } = {}] = await own.admin`select current_database() as name`
  await own.admin.unsafe(`alter database ${name} set default_transaction_read_only = on`)
  await relay.drop()
  const starting = start()
  await nextFailedStart()
  await Promise.all([nextFailedStart(), runtime.advanceAsync(61_000)])
  expect([sms(), seen.heartbeats]).toEqual([[expect.stringContaining('its database is read-only')], 0])

  await own.admin.unsafe(`alter database ${name} reset default_transaction_read_only`)
  await runtime.advanceAsync(1_000)
  await starting
  await until(() => sms().length === 2 && seen.heartbeats > 0)
  expect([sms()[1], await readyz()]).toEqual([expect.stringContaining('it can send alerts again'), 200])
})

test('the variable locks the heartbeat URL, which is shown masked and can be written back', async () => {
  const { start, changeSettings } = await installation()
  await start()
  const shown = (await (await changeSettings({ references: [] })).json()) as object
  expect(shown).toMatchObject({
    heartbeat_url: expect.stringMatching(/:\d+\/\*{8}$/),
    locked: { heartbeat_url: 'MAILSCOUT_HEARTBEAT_URL' },
  })
  expect((await changeSettings(shown)).status).toBe(200)
  expect((await changeSettings({ heartbeat_url: null })).status).toBe(409)
})

test('a destination set in the dashboard is alerted too, even after a start without the database', async () => {
  const { own, relay, start, changeSettings, runtime, nextFailedStart } = await installation()
  const providers = await startChatProviders()
  onTestFinished(providers.close)
  const first = await start()
  await changeSettings({ operator_destinations: [providers.methods.ntfy] })
  await first.stop()
  const [{ name } = {}] = await own.admin`select current_database() as name`
  await own.admin.unsafe(`alter database ${name} set default_transaction_read_only = on`)
  await relay.drop()
  const starting = start()
  await nextFailedStart()
  await Promise.all([nextFailedStart(), runtime.advanceAsync(60_500)])
  await expect.poll(() => providers.of('ntfy')[0]?.body.message).toContain('its database is read-only')

  await own.admin.unsafe(`alter database ${name} reset default_transaction_read_only`)
  await runtime.advanceAsync(1_000)
  await starting
})

test('a stalled queue alerts the operator and stops the heartbeat, while /readyz stays 200', async () => {
  const { own, seen, sms, start, until, readyz } = await installation()
  await start()
  await until(() => seen.heartbeats === 1)
  await own.admin`revoke select on pages from mailscout_app`
  await until(() => sms().length === 1)
  // Both workers read this table. The alert names the one whose last successful poll is older.
  const stalled = expect.stringMatching(/its (SMS|notification) worker is stalled/)
  expect([sms(), seen.heartbeats]).toEqual([[stalled], 1])
  expect(await readyz()).toBe(200)

  await own.admin`grant select on pages to mailscout_app`
  await until(() => sms().length === 2 && seen.heartbeats > 1)
  expect(sms()[1]).toContain('MAILSCOUT UP')
})
