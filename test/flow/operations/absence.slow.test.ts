/** A whole coordinator that stops and starts, on a database whose clock the test moves. */
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { minuteMs } from '../../../common/durations.ts'
import { silentLogger as logger } from '../../../common/log.ts'
import { systemRuntime as runtime } from '../../../common/runtime.ts'
import { startCoordinator } from '../../../coordinator/app.ts'
import { readCoordinatorConfig } from '../../../coordinator/config.ts'
import { freePort } from '../../../demo/free-port.ts'
import { clockedDatabase } from '../../support/database/clock.ts'
import { DatabaseRelay } from '../../support/database/relay.ts'
import { patienceMs } from '../../support/patience.ts'
import { ntfyPath, startNtfy } from '../../support/servers/ntfy.ts'

const operatorKey = 'the-key-of-the-operator-of-this-test'

test.skipIf(!ntfyPath)('of a stop of ten minutes somebody hears, then and afterwards', async () => {
  const own = await clockedDatabase()
  onTestFinished(() => own.drop())
  const relay = await DatabaseRelay.before(own.address, null)
  onTestFinished(() => relay.close())
  const dataDir = await mkdtemp(join(tmpdir(), 'mailscout-absence-'))
  onTestFinished(() => rm(dataDir, { recursive: true, force: true }))
  const ntfy = await startNtfy(ntfyPath ?? '')
  onTestFinished(ntfy.stop)
  const config = readCoordinatorConfig({
    PORT: String(await freePort()),
    HOST: '127.0.0.1',
    DATA_DIR: dataDir,
    DATABASE_URL: relay.url,
    MAILSCOUT_OPERATOR_KEY: operatorKey,
    MAILSCOUT_DEAD_HOST_S: '10',
  })
  const printed: string[] = []
  const write = (text: string) => void printed.push(text)
  async function start() {
    const running = await startCoordinator({
      config,
      runtime,
      logger,
      write,
      onFatal() {},
      isInteractive: true,
    })
    onTestFinished(running.stop)
    return running
  }
  const deadHostIds = async () =>
    (await ntfy.polled('ops', { scheduled: true })).flatMap(({ sequence_id }) => sequence_id ?? [])

  const first = await start()
  await fetch(`http://127.0.0.1:${config.port}/v1/settings`, {
    method: 'PATCH',
    headers: { authorization: `Bearer ${operatorKey}`, 'content-type': 'application/json' },
    body: JSON.stringify({ operator_destinations: [{ kind: 'ntfy', address: ntfy.urlOf('ops') }] }),
  })
  await expect.poll(deadHostIds, { timeout: patienceMs, interval: 500 }).toHaveLength(1)
  await first.stop()
  expect(printed.join('')).toMatch(/ntfy reports this stop in 1 min.*mailscout cancel-dead-host-alert/s)
  expect(await ntfy.pushed('ops', /^MAILSCOUT DOWN: .* is silent$/)).toMatchObject({
    priority: 5,
    message: expect.stringContaining('Mailscout has been silent since'),
  })

  await own.setClock((await own.database.nowMs()) + 10 * minuteMs)
  await start()
  expect((await ntfy.pushed('ops', /^MAILSCOUT WAS DOWN/)).message).toContain('no alerts for 10 min')
  // Only a new sequence ID is sure to ring again.
  await expect
    .poll(async () => new Set(await deadHostIds()).size, { timeout: patienceMs, interval: 500 })
    .toBe(2)
})
