/** A destination that was told of a problem is told of its end, whatever has been changed or deleted since. */
import { afterAll, afterEach, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { channelKinds } from '../../../coordinator/core/notifications/channels.ts'
import { erasureQueue } from '../../../coordinator/flow/access/erasures.ts'
import { reportUnreached } from '../../../coordinator/flow/alerting/unreached.ts'
import { rotateSecrets } from '../../../coordinator/flow/monitors/secrets.ts'
import { declareJobs } from '../../../coordinator/process/jobs.ts'
import { loadSnapshot, openSnapshot } from '../../../coordinator/store/db/backup.ts'
import { dropEarlierAlerts, passAlertTime } from '../../support/alerting/time.ts'
import { queueContextOf } from '../../support/coordinator/all-queues.ts'
import { type Json, secretKeysOf, startTestApi, type TestApi } from '../../support/coordinator/api.ts'
import { assignNext, nextOf } from '../../support/coordinator/queues.ts'
import { testKeys, testSettings } from '../../support/coordinator/settings.ts'
import { freshDatabase } from '../../support/database/database.ts'
import {
  type ChatProviders,
  loopbackAllowed,
  startChatProviders,
} from '../../support/notifications/chat-providers.ts'
import { sendNextNotification } from '../../support/notifications/sending.ts'
import { server, watchService, withQuota } from '../../support/samples/warnings.ts'
import { WatchedMonitor } from '../../support/samples/watched-monitor.ts'
import { variant } from '../../support/variant.ts'
import { beginProblem, endProblem } from '../../support/warnings/problems.ts'
import { WarningStory } from '../../support/warnings/story.ts'

const texts: string[] = []
const settings = testSettings({
  network: loopbackAllowed,
  gateways: [
    { name: 'sms', kind: 'http', send: async ({ text }) => ({ providerId: String(texts.push(text)) }) },
  ],
})
let keys = testKeys
let api: TestApi
let providers: ChatProviders
beforeAll(async () => {
  ;[api, providers] = await Promise.all([
    startTestApi({ settings, secretKeys: () => keys() }),
    startChatProviders(),
  ])
  await settings.load(api.database.system)
})
afterAll(() => Promise.all([api.stop(), providers.close()]))
afterEach(async () => {
  keys = testKeys
  await must('PATCH', 'settings', { operator_destinations: [] })
  await dropEarlierAlerts(api.admin)
  await api.admin`delete from secrets`
})

async function must(method: string, path: string, body?: object): Promise<Json> {
  const answer = await api.operator(method, `/v1/${path}`, body)
  expect(answer.status, JSON.stringify(answer.body)).toBeLessThan(300)
  return answer.body
}

/** Returns how many secrets are left after the job that deletes them. */
async function secretsLeft({ context, admin } = api): Promise<number> {
  const jobs = declareJobs({ ...queueContextOf(context), retentionDays: null, silenceMarginMs: 0 }, [])
  await jobs.find(({ name }) => name === 'forgetting former destinations')?.run()
  return (await admin`select from secrets`).length
}

/** Sends what is due after that time, and returns the events that programs and Slack have got. */
async function sentAfter(seconds = 0): Promise<string[]> {
  await passAlertTime(api.admin, seconds)
  const context = { ...api.context, secretKeys: () => keys(), inHand: new Set<never>() }
  while (await sendNextNotification(context, channelKinds));
  const events = providers.received.splice(0)
  return events.map(({ kind, body }) => `${kind} ${body.event_action ?? body.type ?? ''}`.trim()).toSorted()
}

const programs = () => [providers.methods.pagerduty, providers.methods.webhook]
const phone = { kind: 'sms', address: '+61400000009' }
const setMethods = ({ contactId }: WatchedMonitor, methods: object[]) =>
  must('PATCH', `contacts/${contactId}`, { methods })

async function duringOutage(): Promise<WatchedMonitor> {
  const monitor = await WatchedMonitor.create(api, { regions: ['eu', 'us'] })
  await setMethods(monitor, [...programs(), providers.methods.slack])
  await monitor.goDown()
  expect(await sentAfter()).toEqual(['pagerduty trigger', 'slack', 'webhook incident.opened'])
  return monitor
}

async function replaceInPolicy({ customerId: customer_id, policyId }: WatchedMonitor) {
  const { id } = await must('POST', 'contacts', { customer_id, name: 'Bob', methods: [phone] })
  await must('PATCH', `escalation-policies/${policyId}`, { steps: [{ after_s: 0, contact_ids: [id] }] })
}

async function deleteContact(monitor: WatchedMonitor) {
  await replaceInPolicy(monitor)
  await must('DELETE', `contacts/${monitor.contactId}`)
}

const deleteCustomer = ({ customerId }: WatchedMonitor) => must('DELETE', `customers/${customerId}`)
const ends = ['pagerduty resolve', 'slack', expect.stringMatching(/^webhook incident.(resolved|closed)/)]

describe('the end of an outage', () => {
  test.each<[string, (monitor: WatchedMonitor) => Promise<unknown>, number]>([
    ['its customer is deleted', deleteCustomer, 0],
    ['its customer is suspended', (one) => must('POST', `customers/${one.customerId}/suspend`, {}), 3],
    ['its monitor is deleted', ({ id }) => must('DELETE', `monitors/${id}`), 3],
    ['its monitor is paused', ({ id }) => must('POST', `monitors/${id}/pause`, {}), 3],
    [
      'its target changes',
      ({ id }) => must('PATCH', `monitors/${id}`, { target: { address: 'a@b.example' } }),
      3,
    ],
  ])('is sent when %s', async (_, change, secrets) => {
    await change(await duringOutage())
    expect(await secretsLeft()).toBe(3)
    expect(await sentAfter()).toEqual(ends)
    expect(await secretsLeft()).toBe(secrets)
  })

  async function applyFile({ customerId }: WatchedMonitor) {
    const file = await must('GET', `config?customer=${customerId}`)
    file.customers[0].contacts[0].methods = [phone]
    await must('POST', 'config/apply', file)
  }

  test.each<[string, (monitor: WatchedMonitor) => Promise<unknown>, number]>([
    ['the methods are removed', (monitor) => setMethods(monitor, [phone]), 0],
    ['a file without them is applied', applyFile, 0],
    ['the contact is deleted', deleteContact, 0],
    ['the policy has somebody else', replaceInPolicy, 3],
  ])('is sent later if %s', async (_, change, secrets) => {
    const monitor = await duringOutage()
    await change(monitor)
    expect(await sentAfter(3600)).toEqual([])
    expect(await secretsLeft()).toBe(3)
    await monitor.recover()
    expect(await sentAfter()).toEqual(ends)
    expect(await secretsLeft()).toBe(secrets)
  })

  test('goes to the old URL and to the new one', async () => {
    const monitor = await duringOutage()
    await setMethods(monitor, [{ kind: 'webhook', address: `${providers.origin}/webhook/new` }])
    expect(await sentAfter()).toEqual(['webhook incident.opened'])
    await monitor.recover()
    expect(await sentAfter()).toEqual([...ends, ends[2]])
    expect(await secretsLeft()).toBe(1)
  })

  test('is retried after the deletion, also with a new key, until it arrives or is given up', async () => {
    await deleteCustomer(await duringOutage())
    providers.answer('pagerduty', { status: 503 })
    providers.answer('webhook', { status: 503 }, { status: 503 })
    expect(await sentAfter()).toEqual(ends)
    expect(await secretsLeft()).toBe(2)
    await rotateSecrets(api.database, secretKeysOf('new key', 'key of the tests')())
    keys = secretKeysOf('new key')
    expect(await sentAfter(25 * 3600)).toEqual([ends[0], ends[2]])
    expect(await secretsLeft()).toBe(0)
    expect(await sentAfter(3600)).toEqual([])
    await rotateSecrets(api.database, secretKeysOf('key of the tests', 'new key')())
  })

  variant('can still be sent after a backup is restored', async () => {
    await deleteCustomer(await duringOutage())
    const restored = await freshDatabase()
    onTestFinished(() => restored.drop())
    await api.admin.begin((from) =>
      restored.admin.begin(async (to) => loadSnapshot(to, await openSnapshot(from))),
    )
    const context = {
      ...api.context,
      database: restored.database,
      secretKeys: testKeys,
      inHand: new Set<never>(),
    }
    while (await sendNextNotification(context, channelKinds));
    expect(
      providers.received
        .splice(0)
        .map(({ kind }) => kind)
        .toSorted(),
    ).toEqual(['pagerduty', 'slack', 'webhook'])
  })

  test('is all that a removed destination gets: an alert that was still queued is not sent', async () => {
    const monitor = await WatchedMonitor.create(api, { regions: ['eu', 'us'] })
    await setMethods(monitor, programs())
    await monitor.goDown()
    await setMethods(monitor, [phone])
    expect(await sentAfter()).toEqual([])
    expect(await secretsLeft()).toBe(0)
  })

  test('is tried before an erasure, which then leaves no secret', async () => {
    const monitor = await duringOutage()
    await deleteCustomer(monitor)
    await must('POST', `deletions/${monitor.customerId}/erase`, {})
    async function erase(): Promise<string> {
      while (await assignNext(api.context));
      await monitor.evaluate()
      await api.admin`update erasures set due_at = now() where erased_at is null`
      while (await nextOf(erasureQueue)(api.context));
      return (await must('GET', `deletions?search=${monitor.customerId}`)).data[0].state
    }
    expect(await erase()).toBe('waiting')
    providers.answer('webhook', { status: 503 })
    expect(await sentAfter()).toEqual(ends)
    await passAlertTime(api.admin, 300)
    expect(await erase()).toBe('erased')
    expect(await api.admin`select from secrets union all select from former_destinations`).toHaveLength(0)
  })
})

describe("the operator's former destinations", () => {
  const setOperator = (operator_destinations: object[]) =>
    must('PATCH', 'settings', { operator_destinations })

  test('get the end of UNCONFIRMED', async () => {
    await setOperator([...programs(), phone])
    const monitor = await WatchedMonitor.create(api, { regions: ['eu', 'us'] })
    monitor.context.settings = settings
    await monitor.becomeUnconfirmed()
    expect(await sentAfter()).toHaveLength(2)
    await setOperator([])
    expect(await secretsLeft()).toBe(2)
    await monitor.recover()
    expect(await sentAfter()).toEqual([ends[0], expect.stringMatching(/^webhook/)])
    expect(texts.at(-1)).toMatch(/^CONFIRMED OK/)
    expect(await secretsLeft()).toBe(0)
  })

  test('get the end of NOT REACHED, and no update', async () => {
    await setOperator([providers.methods.pagerduty])
    const monitor = await WatchedMonitor.create(api, { regions: ['eu', 'us'] })
    await setMethods(monitor, [providers.methods.slack])
    providers.answer('slack', { status: 410 })
    await monitor.goDown()
    const report = async (seconds: number) => {
      await sentAfter(seconds)
      await reportUnreached(api.context)
      return await sentAfter()
    }
    expect(await report(0)).toEqual(['pagerduty trigger'])
    await setOperator([])
    expect(await report(600)).toEqual([])
    await monitor.recover()
    expect(await report(600)).toEqual(['pagerduty resolve'])
  })

  test('get the end of a fault, if they are programs', async () => {
    const story = await WarningStory.begin()
    await story.setOperator(['sms', 'pagerduty'])
    await beginProblem(story, 'backup')
    expect((await story.until(600)).join()).toContain('pagerduty: trigger #1')
    await story.setOperator([])
    expect(await secretsLeft(story.api)).toBe(1)
    await endProblem(story, 'backup')
    expect(await story.until(1800)).toEqual([expect.stringContaining('pagerduty: resolve #1')])
    expect(await secretsLeft(story.api)).toBe(0)
  })
})

describe('the end of a warning', () => {
  async function duringWarning() {
    const service = await watchService(api)
    await setMethods(service.monitor, programs())
    await service.see(withQuota(81))
    expect(await sentAfter()).toEqual(['pagerduty trigger', expect.stringMatching(/^webhook/)])
    return service
  }
  const cleared = ['pagerduty resolve', expect.stringMatching(/^webhook .*cleared/)]

  test('goes to a program that has been removed', async () => {
    const { monitor, see } = await duringWarning()
    await setMethods(monitor, [phone])
    expect(await secretsLeft()).toBe(2)
    await see(server)
    expect(await sentAfter()).toEqual(cleared)
    expect(await secretsLeft()).toBe(0)
  })

  test('goes to programs, and no person, after it was muted', async () => {
    const { monitor, see, findings } = await watchService(api)
    await setMethods(monitor, [...programs(), providers.methods.slack])
    await see(withQuota(81))
    expect(await sentAfter()).toHaveLength(3)
    await must('POST', `findings/${(await findings())[0]?.id}/mute`, {})
    await see(server)
    expect(await sentAfter()).toEqual(cleared)
  })

  test('is sent when its customer is deleted, even during maintenance', async () => {
    const { monitor } = await duringWarning()
    const [starts_at, ends_at] = [-1, 1].map((hours) => new Date(Date.now() + hours * 3_600_000))
    await must('POST', 'maintenance-windows', {
      customer_id: monitor.customerId,
      name: 'Move',
      starts_at,
      ends_at,
    })
    await deleteCustomer(monitor)
    expect(await sentAfter()).toEqual(cleared)
    expect(await secretsLeft()).toBe(0)
  })

  test('is given up if the removed contact is erased, and its secret goes at once', async () => {
    const { monitor } = await duringWarning()
    await deleteContact(monitor)
    await monitor.evaluate()
    await must('POST', `deletions/${monitor.contactId}/erase`, {})
    expect(await secretsLeft()).toBe(2)
    while (await nextOf(erasureQueue)(api.context));
    expect(await api.admin`select from secrets`).toHaveLength(0)
  })

  variant("about a deleted customer's server or destination is sent too", async () => {
    const story = await WarningStory.begin()
    const [alice] = (await story.ask('GET', 'contacts')).data
    const { pagerduty, slack } = story.providers.methods
    await story.ask('PATCH', `contacts/${alice.id}`, { methods: [pagerduty, slack] })
    await beginProblem(story, 'spool_full')
    await beginProblem(story, 'destination_disabled')
    const keysOf = (lines: string[], action: string) =>
      lines.flatMap((line) => new RegExp(`pagerduty: ${action} (#\\d)`).exec(line)?.[1] ?? []).toSorted()
    const opened = keysOf(await story.until(1200), 'trigger')
    expect(opened).toHaveLength(2)
    await story.ask('DELETE', `customers/${alice.customer_id}`)
    expect(keysOf(await story.until(1260), 'resolve')).toEqual(opened)
    expect(await secretsLeft(story.api)).toBe(0)
  })
})
