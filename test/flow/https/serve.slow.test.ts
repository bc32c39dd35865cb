/** What a new user of `mailscout serve` with a host name sees, and what the two ports answer. */
import { once } from 'node:events'
import { chmodSync, mkdtempSync, rmSync } from 'node:fs'
import { type IncomingMessage, request as plainRequest } from 'node:http'
import { type RequestOptions, request } from 'node:https'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import { WebSocket } from 'ws'
import type { Json } from '../../support/coordinator/api.ts'
import { startServe } from '../../support/coordinator/served.ts'
import { patienceMs } from '../../support/patience.ts'
import { hasPebble, startPebble } from '../../support/servers/pebble.ts'

const name = 'scout.mailscout.test'

test.skipIf(!hasPebble)('a closed port is named, and once it is open the link has HTTPS', async () => {
  const pebble = await startPebble()
  onTestFinished(pebble.stop)
  await pebble.point(name, '127.0.0.1')
  const DATA_DIR = mkdtempSync(join(tmpdir(), 'mailscout-https-'))
  chmodSync(DATA_DIR, 0o755)
  onTestFinished(() => rmSync(DATA_DIR, { recursive: true, force: true }))
  const served = await startServe({ ...pebble.environment, DATA_DIR, MAILSCOUT_HOST_NAME: name })
  onTestFinished(async () => void (await served.stop()))
  const readiness = async () =>
    (await served.ask('GET', '/v1/readiness')).body.items.find(({ id }: Json) => id === 'public_url')

  await served.signIn()
  for (const text of [served.output(), await served.command('sign-in')]) {
    expect(text).toMatch(
      /cannot connect to port 80.*\n.*refused.*\n\s*Open ports 80 and 443.*\n\s*The next attempt is in/,
    )
    expect(text).toMatch(/http:\/\/localhost:\d+\/#link=[\s\S]*ssh -L/)
  }
  expect(await readiness()).toMatchObject({ status: 'warning', finding: expect.stringContaining('port 80') })

  await pebble.openFirewall()
  const printed = await served.command('sign-in')
  expect(printed).toContain(`https://${name}/#link=`)
  expect(printed).not.toContain('ssh')
  await vi.waitUntil(async () => (await readiness()).status === 'ok', { timeout: patienceMs })
  expect((await served.ask('GET', '/v1/settings')).body).toMatchObject({
    public_url: `https://${name}`,
    locked: { public_url: 'MAILSCOUT_HOST_NAME' },
  })

  const tls = { host: '127.0.0.1', port: pebble.ports.https, servername: name, ca: pebble.root }
  const ask = async (options: RequestOptions, body?: object, send = request): Promise<IncomingMessage> => {
    const asking = send({ ...tls, agent: false, ...options }).end(JSON.stringify(body))
    return (await once(asking, 'response'))[0].resume()
  }
  const headers = { 'content-type': 'application/json', 'x-forwarded-for': '203.0.113.9' }
  const signIn = (link?: string) => ask({ path: '/session', method: 'POST', headers }, { link })
  expect((await signIn(/#link=(\S+)/.exec(printed)?.[1])).headers['set-cookie']?.[0]).toContain('; Secure')
  await signIn('wrong')
  await vi.waitUntil(() => served.output().includes('sign-in failed'), { timeout: patienceMs })
  expect(served.output()).toContain('sign-in failed client="127.0.0.1"')

  for (const path of ['/metrics', '/metrics?a', '/%6detrics', '/metrics/', `https://${name}/metrics`])
    expect([path, (await ask({ path })).statusCode]).toEqual([path, 404])
  expect((await fetch(`${served.url}/metrics`)).status).toBe(200)

  const plain = { port: pebble.ports.http, path: '/metrics?a=1', headers: { host: 'other.example' } }
  expect((await ask(plain, undefined, plainRequest)).headers.location).toBe(`https://${name}/metrics?a=1`)

  const link = new WebSocket(`wss://127.0.0.1:${tls.port}/probe`, tls)
  await once(link, 'open')
  const closed = once(link, 'close')
  expect(await served.stop()).toBe(0)
  expect((await closed)[0]).toBe(1001)
})
