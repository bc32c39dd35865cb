/** A coordinator's API on its own database, called without a port. For tests under test/flow. */

import { Registry } from '@prometheus-io/client'
import { silentLogger } from '../../../common/log.ts'
import { type Runtime, systemRuntime, uuidv7 } from '../../../common/runtime.ts'
import { ensureOperatorKey } from '../../../coordinator/api/access/auth.ts'
import { ensureServiceLevels } from '../../../coordinator/api/access/presets.ts'
import type { ApiServer, Setup } from '../../../coordinator/api/context.ts'
import { buildServer, type ServerOptions } from '../../../coordinator/api/server.ts'
import type { DatabaseContext } from '../../../coordinator/flow/context.ts'
import { type ReadSecretKeys, secretKeysFrom } from '../../../coordinator/settings/keys/secret-keys.ts'
import { freshDatabase, type TestDatabase } from '../database/database.ts'
import { Installation } from '../probe/installation.ts'
import { heavyWorkHere } from './heavy-work.ts'
import { testKeys, testSettings } from './settings.ts'

export type Answer<T = Json> = { status: number; body: T; headers: Record<string, unknown> }
// biome-ignore lint/suspicious/noExplicitAny: a test reads any member, and finds out where it is missing
export type Json = any

export type Ask = (
  method: string,
  url: string,
  body?: unknown,
  headers?: Record<string, string>,
) => Promise<Answer>

export type TestApi = TestDatabase & {
  app: ApiServer
  /** For running background work by hand. */
  context: DatabaseContext
  installation: Installation
  operatorKey: string
  /** Makes requests with this key. */
  as(key: string): Ask
  operator: Ask
  /** A customer with a key of its own. */
  customer(name: string, serviceLevel?: string): Promise<{ id: string; key: string; ask: Ask }>
  stop(): Promise<void>
}

/** An installation with a gateway and a reference server, which a maximum time to alert requires. */
export const testSetup = (changes: Partial<Setup> = {}): Setup => ({
  publicUrl: 'https://mailscout.example',
  returnDomains: [],
  // Nothing listens there, so no look-up leaves this machine.
  dnsServers: ['127.0.0.1:1'],
  isDemo: false,
  unread: [],
  ...changes,
})

/** The first key is used for encryption. */
export const secretKeysOf = (first: string, ...others: string[]): ReadSecretKeys =>
  secretKeysFrom({ dataDir: '', secretKeys: [first, ...others], secretKeyFile: null }, systemRuntime)

export async function startTestApi(
  options: Partial<ServerOptions> = {},
  given?: TestDatabase,
): Promise<TestApi> {
  const prepared = given ?? (await freshDatabase())
  const { database } = prepared
  const runtime: Runtime = options.runtime ?? systemRuntime
  const installation = new Installation()
  const { created } = await ensureOperatorKey({ database, runtime }, undefined)
  const operatorKey = created ?? ''
  await ensureServiceLevels({ database, runtime })
  const context = {
    database,
    runtime,
    logger: silentLogger,
    coordinatorId: uuidv7(runtime),
    settings: testSettings(),
    operatorWaitMs: 600_000,
    publicUrl: null,
    version: '0.0.0-test',
    keys: { rootX: installation.root.x, rootKid: installation.root.kid },
    secretKeys: testKeys,
    registry: new Registry(),
    setup: testSetup(),
    webRoot: '/nonexistent',
    responderPath: '/nonexistent/mailscout-responder.cjs',
    probeFolder: '/nonexistent',
    requestRate: { burst: 100_000, perSecond: 1000 },
    ...options,
  }
  const app = await buildServer({ heavyWork: heavyWorkHere(context), ...context })
  const as =
    (key: string): Ask =>
    async (method, url, body, headers = {}) => {
      const response = await app.inject({
        method: method as 'GET',
        url,
        headers: { ...(key === '' ? {} : { authorization: `Bearer ${key}` }), ...headers },
        ...(body === undefined ? {} : { payload: body as object }),
      })
      const isJson = String(response.headers['content-type'] ?? '').includes('json')
      return {
        status: response.statusCode,
        body: isJson && response.body !== '' ? response.json() : response.body,
        headers: response.headers,
      }
    }
  const operator = as(operatorKey)
  return {
    ...prepared,
    app,
    context,
    installation,
    operatorKey,
    as,
    operator,
    async customer(name, serviceLevel = 'standard') {
      const { body: customer } = await operator('POST', '/v1/customers', {
        name,
        service_level: serviceLevel,
      })
      const { body: created } = await operator('POST', '/v1/api-keys', {
        customer_id: customer.id,
        scope: 'customer',
      })
      return { id: customer.id, key: created.key, ask: as(created.key) }
    },
    async stop() {
      await app.close()
      await prepared.drop()
    },
  }
}
