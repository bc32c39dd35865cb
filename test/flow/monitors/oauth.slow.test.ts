/** A coordinator, a probe and a real Dovecot that accepts access tokens from a fake provider. */
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest'
import { systemRuntime as runtime } from '../../../common/runtime.ts'
import { startCoordinator } from '../../../coordinator/app.ts'
import { readCoordinatorConfig } from '../../../coordinator/config.ts'
import { secretsForProbe } from '../../../coordinator/store/monitors/secrets.ts'
import { freePort } from '../../../demo/free-port.ts'
import { startProbe } from '../../../probe/app.ts'
import { readProbeConfig } from '../../../probe/config.ts'
import type { Json } from '../../support/coordinator/api.ts'
import { everyRow, freshDatabase, type TestDatabase } from '../../support/database/database.ts'
import { DatabaseRelay } from '../../support/database/relay.ts'
import { patienceMs } from '../../support/patience.ts'
import { recordingLogger, temporaryDirectory } from '../../support/probe/probe-parts.ts'
import { makeCertificate } from '../../support/servers/certificate.ts'
import {
  createDovecot,
  type Dovecot,
  whyNoDovecot,
  withTokensAndJunk,
} from '../../support/servers/dovecot.ts'
import { type TokenEndpoint, tokenEndpoint } from '../../support/servers/token-endpoint.ts'
import { variant } from '../../support/variant.ts'

const certificate = makeCertificate('localhost')
const user = 'scout@acme.example'
const client_secret = 'let+me/in~'
const operatorKey = 'operator-'.repeat(5)

describe.skipIf(whyNoDovecot() !== undefined || certificate === undefined)(
  'a monitor that logs in by OAuth',
  () => {
    const folder = temporaryDirectory()
    const { logger, lines } = recordingLogger()
    const stops: (() => unknown)[] = [folder.remove]
    let database: TestDatabase
    let provider: TokenEndpoint
    let dovecot: Dovecot
    let port: number
    let ids: { customer_id: string; probe_id: string }

    async function api(path: string, body?: object, method = body ? 'POST' : 'GET'): Promise<Json> {
      const headers = { authorization: `Bearer ${operatorKey}`, 'content-type': 'application/json' }
      const how = { method, headers, ...(body && { body: JSON.stringify(body) }) }
      return await (await fetch(`http://127.0.0.1:${port}/v1/${path}`, how)).json()
    }

    beforeAll(async () => {
      if (certificate === undefined) return
      ;[database, provider, port] = await Promise.all([
        freshDatabase(),
        tokenEndpoint('microsoft', user),
        freePort(),
      ])
      dovecot = await createDovecot(certificate, withTokensAndJunk(provider.checkUrl, folder.path))
      const relay = await DatabaseRelay.before(database.address, null)
      stops.push(
        () => database.drop(),
        () => relay.close(),
        provider.close,
        dovecot[Symbol.asyncDispose],
      )
      const shared = { MAILSCOUT_ALLOW_TARGETS: '127.0.0.1', MAILSCOUT_DNS: '127.0.0.1:1' }
      const config = readCoordinatorConfig({
        ...shared,
        PORT: String(port),
        HOST: '127.0.0.1',
        DATA_DIR: join(folder.path, 'coordinator'),
        DATABASE_URL: relay.url,
        MAILSCOUT_OPERATOR_KEY: operatorKey,
      })
      const starting = startCoordinator({
        config,
        runtime,
        logger,
        write: () => {},
        onFatal: expect.unreachable as never,
      })
      stops.push((await starting).stop)
      await dovecot.start()
      const level = {
        vantages: 1,
        quorum: 1,
        period_min_s: 1,
        mode: 'seed',
        channels: ['sms'],
        sms_per_day: 9,
      }
      await api('service-levels', { name: 'one', ...level })
      const probe = await api('probes', { name: 'eu', region: 'eu' })
      ids = {
        customer_id: (await api('customers', { name: 'Acme', service_level: 'one' })).id,
        probe_id: probe.id,
      }
      const probeConfig = readProbeConfig({
        ...shared,
        MAILSCOUT_NTP: 'off',
        DATA_DIR: join(folder.path, 'probe'),
        MAILSCOUT_COORDINATORS: `ws://127.0.0.1:${port}/probe`,
        MAILSCOUT_ENROLMENT_TOKEN: probe.enrolment_token,
      })
      const signal = new AbortController().signal
      stops.push((await startProbe({ config: probeConfig, runtime, logger, signal })).stop)
      await vi.waitUntil(async () => (await api(`probes/${probe.id}`)).abilities, patienceMs)
    })
    afterAll(async () => {
      for (const stop of stops.reverse()) await stop()
    })

    const targetOf = (auth: object) => ({
      host: '127.0.0.1',
      port: dovecot.imapsPort,
      tls: 'implicit',
      ca: certificate?.cert,
      auth: { user, ...auth },
    })
    const oauth = (more = {}) => ({
      oauth: { token_url: provider.tokenUrl, client_id: 'mailscout', client_secret, ...more },
    })
    const create = (auth: object) =>
      api('monitors', {
        customer_id: ids.customer_id,
        name: 'IMAP',
        kind: 'imap',
        target: targetOf(auth),
        period_s: 86_400,
        slow_s: 8,
      })
    /** The result with this number, counted from 1. */
    const result = ({ id }: Json, number = 1): Promise<Json> =>
      vi.waitUntil(async () => (await api(`monitors/${id}/results`)).data.at(-number), {
        timeout: patienceMs,
        interval: 25,
      })
    const testNow = ({ id }: Json) => api(`monitors/${id}/test`, {})

    test('passes with a private CA, asks the provider once, and keeps the secret from the probe', async () => {
      const monitor = await create(oauth())
      expect(monitor.target.auth).toEqual({
        user,
        oauth: { token_url: provider.tokenUrl, client_id: 'mailscout' },
      })
      expect(await result(monitor)).toMatchObject({ outcome: 'ok' })
      await testNow(monitor)
      expect(await result(monitor, 2)).toMatchObject({ outcome: 'ok' })
      expect(provider.asked).toHaveLength(1)
      expect(dovecot.log()).toContain('method=XOAUTH2')

      const secrets = (await database.admin<{ id: string }[]>`select id from secrets`).map(({ id }) => id)
      expect(await secretsForProbe(database.admin, ids.probe_id, secrets)).toEqual([])
      const probeFiles = readdirSync(join(folder.path, 'probe'), { recursive: true, withFileTypes: true })
        .filter((entry) => entry.isFile())
        .map(({ parentPath, name }) => readFileSync(join(parentPath, name), 'latin1'))
      const everything = [await everyRow(database.admin), JSON.stringify(lines), ...probeFiles].join()
      for (const secret of [client_secret, 'eyJ0eXAi.1']) expect(everything).not.toContain(secret)
    })

    test('passes with an unmodified Google key file', async () => {
      const monitor = await create({ service_account: provider.serviceAccount() })
      expect(JSON.stringify(monitor)).not.toContain('PRIVATE')
      expect(await result(monitor)).toMatchObject({ outcome: 'ok' })
    })

    test('keeps the newest refresh token', async () => {
      provider.lifetimeS = 0.4
      const monitor = await create(oauth({ refresh_token: 'first', scope: 'mail offline_access' }))
      await result(monitor)
      const issued = `refresh-${provider.asked.length}`
      provider.lifetimeS = 3599
      await vi.waitUntil(
        async () => {
          await testNow(monitor)
          return provider.asked.some(({ refresh_token }) => refresh_token === issued)
        },
        { timeout: patienceMs, interval: 300 },
      )
    })

    variant('reports an expired client secret as such, not as an outage', async () => {
      const error_description = `AADSTS7000222: The provided client secret keys for app 'x' are expired. ${client_secret}`
      provider.fault = [401, { error: 'invalid_client', error_description }]
      const monitor = await create(oauth())
      const { outcome, detail } = await result(monitor)
      expect([outcome, detail.stage]).toEqual(['not_run', 'oauth'])
      expect(detail.reason).toContain('the client secret has expired')
      expect(detail.reason).not.toContain(client_secret)
      const warnings = async () => (await api(`findings?monitor_id=${monitor.id}`)).data[0]
      expect(await vi.waitUntil(warnings, patienceMs)).toMatchObject({ kind: 'oauth_rejected' })

      await api(`monitors/${monitor.id}`, { target: targetOf(oauth()) }, 'PATCH')
      await testNow(monitor)
      expect(await result(monitor, 2)).toMatchObject({ outcome: 'ok' })
    })

    test('does not follow a token URL to an address that is not allowed', async () => {
      const asked = provider.asked.length
      const monitor = await create(oauth({ token_url: provider.tokenUrl.replace('127.0.0.1', '127.0.0.2') }))
      const { detail } = await result(monitor)
      expect([detail.stage, provider.asked.length]).toEqual(['oauth', asked])
      expect(detail.reason).toContain('not a public address')
    })
  },
)
