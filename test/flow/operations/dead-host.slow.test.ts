/** The dead-host alert at real ntfy servers. absence.slow.test.ts lets it fire. */
import { once } from 'node:events'
import { createServer, type RequestListener } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { afterAll, beforeAll, beforeEach, describe, expect, onTestFinished, test } from 'vitest'
import { silentLogger as logger } from '../../../common/log.ts'
import { systemRuntime as runtime } from '../../../common/runtime.ts'
import { backUp, restore } from '../../../coordinator/commands/backup.ts'
import { cancelDeadHostAlert } from '../../../coordinator/commands/cancel-dead-host-alert.ts'
import { readCoordinatorConfig } from '../../../coordinator/config.ts'
import { deadHostDelayMs } from '../../../coordinator/core/operations/dead-host.ts'
import { deadHostJob } from '../../../coordinator/flow/operations/dead-host.ts'
import { loadCoordinatorKeys } from '../../../coordinator/settings/keys/signing-keys.ts'
import type { DatabaseAddress } from '../../../coordinator/store/db/connection.ts'
import { type Json, startTestApi, type TestApi } from '../../support/coordinator/api.ts'
import { testKeys, testSettings } from '../../support/coordinator/settings.ts'
import { emptyDatabase } from '../../support/database/database.ts'
import { temporaryDirectory } from '../../support/probe/probe-parts.ts'
import { ntfyPath, startNtfy } from '../../support/servers/ntfy.ts'

type Ntfy = Awaited<ReturnType<typeof startNtfy>>

describe.skipIf(ntfyPath === undefined)('with ntfy', () => {
  const directory = temporaryDirectory()
  const settings = testSettings()
  let api: TestApi
  let ntfy: Ntfy
  beforeAll(async () => {
    api = await startTestApi({ settings })
    // Every test polls it from the same address.
    ntfy = await startNtfy(ntfyPath ?? '', ['--visitor-request-limit-burst', '1000'])
  })
  afterAll(async () => {
    await Promise.all([api.stop(), ntfy.stop()])
    directory.remove()
  })
  beforeEach(async () => void (await api.admin`delete from secrets`))

  function run({ canAlert = true } = {}) {
    const { signal } = new AbortController()
    const options = { delayMs: deadHostDelayMs, canAlert: () => canAlert }
    return deadHostJob({ ...api.context, ...options, settings, secretKeys: testKeys, signal }).run()
  }
  async function change(changes: object): Promise<void> {
    expect((await api.operator('PATCH', '/v1/settings', changes)).status).toBe(200)
    await run()
  }
  const use = (...urls: string[]) =>
    change({ operator_destinations: urls.map((address) => ({ kind: 'ntfy', address })) })
  const makeDue = () => api.admin`update dead_host_alerts set next_at = now(), claimed_until = null`
  const held = (topic: string, server = ntfy) => server.polled(topic, { scheduled: true })
  const spent = async (server = ntfy): Promise<number> =>
    ((await (await fetch(server.urlOf('v1/account'))).json()) as Json).stats.messages
  const finding = async (): Promise<string> =>
    (await api.operator('GET', '/v1/readiness')).body.items.find(({ id }: Json) => id === 'heartbeat').finding

  async function otherNtfy(...options: string[]): Promise<Ntfy> {
    const server = await startNtfy(ntfyPath ?? '', options)
    onTestFinished(server.stop)
    return server
  }
  async function standIn(answer: RequestListener): Promise<string> {
    const server = createServer(answer)
    await once(server.listen(0, '127.0.0.1'), 'listening')
    onTestFinished(() => void server.close())
    return `http://127.0.0.1:${(server.address() as AddressInfo).port}`
  }
  function site(name: string, databaseUrl: DatabaseAddress | null = api.address) {
    const printed: string[] = []
    const config = readCoordinatorConfig({ DATA_DIR: join(directory.path, name) })
    const secretKeys: [string] = ['key of the tests']
    const write = (text: string) => void printed.push(text)
    return {
      printed,
      config: { ...config, databaseUrl: databaseUrl as string, secretKeys },
      logger,
      runtime,
      write,
    }
  }

  test('one message waits, which one healthy coordinator postpones, and only when that is due', async () => {
    const before = await spent()
    await use(ntfy.urlOf('one'), ntfy.urlOf('same-server'))
    const [first] = await held('one')
    await run()
    await makeDue()
    await run({ canAlert: false })
    expect(await spent()).toBe(before + 1)
    await Promise.all([run(), run(), run()])
    expect(await spent()).toBe(before + 2)
    expect(await held('one')).toMatchObject([{ sequence_id: first?.sequence_id, priority: 5 }])
    expect([await ntfy.polled('one'), await held('same-server')]).toEqual([[], []])
  })

  test('it is cancelled if its destination is changed, disabled or removed, or it is declined', async () => {
    const counts = async () => [(await held('old')).length, (await held('new')).length]
    await use(ntfy.urlOf('old'))
    await use(ntfy.urlOf('new'))
    expect(await counts()).toEqual([0, 1])
    for (const dead_host_alert_declined of [true, false]) {
      await change({ dead_host_alert_declined })
      await run()
      expect(await counts()).toEqual([0, dead_host_alert_declined ? 0 : 1])
    }
    expect(await api.admin`select from audit_log where detail ? 'dead_host_alert_declined'`).toHaveLength(2)
    await api.admin`
      insert into destination_states (address, channel, disabled_reason)
      values (${settings.operator[0]?.address ?? ''}, 'ntfy', 'gone')`
    await run()
    expect(await counts()).toEqual([0, 0])
    await use(ntfy.urlOf('old'))
    await use()
    await run()
    expect([await counts(), await api.admin`select from secrets`]).toEqual([[0, 0], []])
  })

  test('a message whose answer was lost is cancelled too, with the newest token', async () => {
    const logins: unknown[] = []
    const proxy = await standIn(async ({ method = '', url = '', headers }, response) => {
      if (method !== 'GET') logins.push(`${method} ${headers.authorization}`)
      const answer = await fetch(ntfy.urlOf(url.slice(1)), { method, headers: { 'x-delay': '1h' } })
      if (method === 'POST') response.destroy()
      else response.end(await answer.text())
    })
    for (const token of ['tk_old', 'tk_new'])
      await change({ operator_destinations: [{ kind: 'ntfy', address: `${proxy}/lost`, token }] })
    expect([(await held('lost')).length, await finding()]).toEqual([1, expect.stringMatching(/be reached/)])
    await makeDue()
    await use()
    expect(logins).toEqual(['POST Bearer tk_old', 'POST Bearer tk_new', 'DELETE Bearer tk_new'])
    expect(await held('lost')).toEqual([])
  })

  test('real alerts go first when the allowance is short', async () => {
    const small = await otherNtfy('--visitor-message-daily-limit', '10')
    await use(small.urlOf('ops'))
    for (let count = 0; count < 7; count++) await fetch(small.urlOf('customer'), { method: 'POST' })
    for (let count = 0; count < 2; count++) await makeDue().then(() => run())
    expect([await held('ops', small), await spent(small)]).toEqual([[], 9])
    expect(await finding()).toContain('kept for real alerts')
  })

  test('a flood of real alerts cancels it between two postponements, while that is still possible', async () => {
    const small = await otherNtfy('--visitor-message-daily-limit', '10')
    await use(small.urlOf('ops'))
    for (let count = 0; count < 7; count++) await fetch(small.urlOf('customer'), { method: 'POST' })
    await api.admin`
      insert into pages (id, kind, step, round, recipient, channel, address, text, state, due_at, accepted_at)
      values (time_ordered_id(), 'absence', 0, 0, 'operator', 'ntfy', 'a topic', '', 'accepted', now(), now())`
    onTestFinished(async () => void (await api.admin`delete from pages`))
    await run()
    expect([await held('ops', small), await spent(small)]).toEqual([[], 9])
  })

  test('if it has fired while Mailscout ran, an all-clear follows once the server is reached again', async () => {
    onTestFinished(async () => void (await api.admin`delete from pages`))
    const fire = async () => {
      await api.admin`update dead_host_alerts set due_at = now(), held_until = now()`
      await run({ canAlert: false })
    }
    const written = async () => (await api.admin`select text from pages`).map(({ text }) => text)
    await use(ntfy.urlOf('cut-off'))
    await fire()
    expect(await written()).toEqual([])
    await run()
    await makeDue().then(() => run())
    expect(await written()).toEqual([expect.stringContaining('MAILSCOUT UP')])

    // After a stop, MAILSCOUT WAS DOWN has said so.
    await fire()
    await api.admin`update pages set facts = '{"type": "absence"}'`
    await run()
    expect(await written()).toHaveLength(1)
  })

  test('an old server publishes nothing, and readiness says why each server does not count', async () => {
    const published: unknown[] = []
    // ntfy 2.15 publishes what is posted to its root or to a topic, and knows no path below a topic.
    const old = await standIn(({ method, url = '' }, response) => {
      if (method === 'POST' && /^\/[\w-]*$/.test(url)) published.push(url)
      response.writeHead(404).end('{"code":40401,"http":404,"error":"page not found"}')
    })
    const forgetful = await otherNtfy('--cache-duration', '0')
    const users = join(directory.path, 'users.db')
    const closed = await otherNtfy('--auth-file', users, '--auth-default-access', 'deny-all')
    await use(`${old}/secret`, ...[forgetful, closed, ntfy].map((server) => server.urlOf('secret')))
    expect(await finding()).toMatch(/older than ntfy 2.16.*no message cache.*refuses.*runs on this host/)
    expect(await finding()).not.toContain('secret')
    expect([published, await forgetful.polled('secret')]).toEqual([[], []])
  })

  test('the command cancels it, says if it cannot, and needs no installation', async () => {
    const server = await startNtfy(ntfyPath ?? '')
    onTestFinished(server.stop)
    await use(server.urlOf('ops'))
    const installed = site('installed')
    loadCoordinatorKeys(installed.config.dataDir, runtime)
    const none = site('none', null)
    for (const options of [installed, installed, none]) await cancelDeadHostAlert(options)
    expect([...installed.printed, ...none.printed].join('')).toMatch(/^Cancelled.*\n(No dead-host.*\n){2}$/)
    expect(await held('ops', server)).toEqual([])
    await run()
    expect(await held('ops', server)).toHaveLength(1)
    await server.stop()
    await expect(cancelDeadHostAlert(installed)).rejects.toThrow(/not cancelled: \S+\d cannot be reached/)
  })

  test('a restored copy does not know the message, and says that it may still arrive', async () => {
    await use(ntfy.urlOf('original'))
    const file = join(directory.path, 'backup')
    loadCoordinatorKeys(site('original').config.dataDir, runtime)
    await backUp(site('original'), file)
    const target = await emptyDatabase()
    onTestFinished(() => target.drop())
    const copy = site('copy', target.address)
    await restore(copy, file)
    expect(copy.printed.join('')).toContain('may still arrive')
    expect(await target.admin`select from dead_host_alerts`).toEqual([])
    expect(await held('original')).toHaveLength(1)
  })
})
