/** Every limit per client follows the same rule for proxies. */
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { systemRuntime } from '../../../common/runtime.ts'
import { callbackPath } from '../../../coordinator/channels/callback-urls.ts'
import { parseAllowHttpFrom } from '../../../coordinator/settings/allow-http.ts'
import { startTestApi, type TestApi } from '../../support/coordinator/api.ts'

let api: TestApi
let serial = 100
beforeAll(async () => {
  // With the clock stopped, no limit refills during a test.
  const runtime = { ...systemRuntime, monotonicMs: () => 0 }
  api = await startTestApi({ runtime, allowHttpFrom: parseAllowHttpFrom('anywhere') })
})
afterAll(() => api?.stop())

describe.each([
  { name: 'alert links', url: '/a/AAAAAAAAA{n}', burst: 30 },
  { name: 'calendars', url: '/calendar/unknown.ics', burst: 100 },
  { name: 'receipts', url: `${callbackPath}/unknown`, burst: 30 },
  { name: 'invitations', url: '/session/invitation', burst: 30, payload: { token: 'unknown' } },
])('the limit on $name', ({ url, burst, payload }) => {
  async function isLimited(remoteAddress: string, forwardedFor: string): Promise<boolean> {
    // One alert link has a limit of its own.
    const request = {
      url: url.replace('{n}', String(serial++)),
      remoteAddress,
      headers: { 'x-forwarded-for': forwardedFor },
    }
    const response = await api.app.inject(payload ? { ...request, method: 'POST', payload } : request)
    return response.statusCode === 429
  }

  test('holds for a stranger who makes up addresses', async () => {
    for (let count = 0; count < burst; count++) await isLimited('203.0.113.1', `198.51.100.${count}`)
    expect(await isLimited('203.0.113.1', '198.51.100.200')).toBe(true)
  })

  test('is separate for each client of a proxy, whatever its port', async () => {
    for (let count = 0; count < burst; count++) await isLimited('172.18.0.2', `192.0.2.1:${1024 + count}`)
    expect(await isLimited('172.18.0.2', '192.0.2.1:5000')).toBe(true)
    expect(await isLimited('172.18.0.2', '192.0.2.2:5000')).toBe(false)
  })
})
