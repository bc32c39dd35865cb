/** An outage of several monitors of a mail system: one alert at once, then updates, and UP only when all are. */

import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest'
import { hourMs } from '../../../common/durations.ts'
import { inTransaction } from '../../../coordinator/flow/context.ts'
import { endIncidentByHand } from '../../../coordinator/flow/incidents/incident.ts'
import { reviewAfterEdit } from '../../../coordinator/store/alerting/reviews.ts'
import { insertMailSystem } from '../../../coordinator/store/monitors/mail-systems.ts'
import { insertMaintenanceWindow } from '../../../coordinator/store/monitors/maintenance.ts'
import { sendDue } from '../../support/alerting/phone-links.ts'
import { dropEarlierAlerts } from '../../support/alerting/time.ts'
import { reviewAlertsNext } from '../../support/coordinator/queues.ts'
import { freshDatabase, type TestDatabase } from '../../support/database/database.ts'
import { newId, WatchedMonitor } from '../../support/samples/watched-monitor.ts'

let own: TestDatabase
beforeAll(async () => {
  own = await freshDatabase()
})
afterAll(() => own?.drop())

/** What phones have received, without the number. */
let sent: string[] = []
beforeEach(async () => {
  sent = []
  await dropEarlierAlerts(own.admin)
})

type Options = Parameters<typeof WatchedMonitor.create>[1]

/** Healthy monitors of one customer's mail system. */
async function acme(names: string[], options: Options = {}): Promise<WatchedMonitor[]> {
  const mail_system_id = newId()
  const monitors: WatchedMonitor[] = []
  for (const name of names) {
    const [beside] = monitors
    const settings = { name: `Acme mail ${name}`, ...options.settings }
    const monitor = await WatchedMonitor.create(own, { ...options, settings, ...(beside && { beside }) })
    if (beside === undefined)
      await insertMailSystem(own.admin, {
        id: mail_system_id,
        customer_id: monitor.customerId,
        name: 'Acme mail',
      })
    await own.admin`update monitors set mail_system_id = ${mail_system_id} where id = ${monitor.id}`
    monitors.push(monitor)
  }
  return monitors
}

/** Advances the time, and sends what is due. */
async function work(monitor: WatchedMonitor, afterS = 0): Promise<void> {
  await monitor.passTime(afterS)
  sent.push(...(await sendDue(monitor)).map(({ text }) => text))
}

async function fail(monitor: WatchedMonitor): Promise<string> {
  const id = await monitor.goDown()
  await work(monitor)
  return id
}

/** Reports a passing test that began `agoS` before the scenario. Its outages began 20 minutes before it. */
async function pass(monitor: WatchedMonitor, agoS = 900): Promise<void> {
  await monitor.report('ap', [{ outcome: 'ok', agoS, cause: 'open' }])
  await monitor.evaluate()
}

/** An outage that begins now, after all that has happened so far. */
async function failLater(monitor: WatchedMonitor): Promise<void> {
  await monitor.goDownAgain()
  await work(monitor)
}

async function recover(monitor: WatchedMonitor): Promise<void> {
  await monitor.recover()
  await work(monitor)
}

/** `DOWN Acme mail SMTP`, `UP Acme mail`, … in the order in which they were sent. */
const told = () =>
  sent.map((text) => text.replace(' (customer.example)', '').replace(/(: mail accepted| since ).*/, ''))

type Two = [WatchedMonitor, WatchedMonitor]
type Four = [...Two, WatchedMonitor, WatchedMonitor]
const two = (options?: Options) => acme(['SMTP', 'IMAP'], options) as Promise<Two>
const four = (options?: Options) => acme(['SMTP', 'IMAP', 'POP3', 'flow'], options) as Promise<Four>

describe('an outage of several monitors of one mail system', () => {
  test('sends one SMS at once with the status of the others, and one update after 2 minutes', async () => {
    const [smtp, ...others] = await four()
    await fail(smtp)
    expect(sent).toEqual([
      expect.stringMatching(
        /^DOWN Acme mail SMTP \(customer\.example\): mail accepted, not back in 10 min; IMAP, POP3, flow unknown/,
      ),
    ])
    for (const monitor of others) {
      await fail(monitor)
      expect((await monitor.events()).slice(0, 2)).toEqual(['opened', 'joined'])
    }
    await work(smtp, 100)
    expect(sent).toHaveLength(1)
    await work(smtp, 20)
    expect(sent.slice(1)).toEqual([expect.stringMatching(/^DOWN Acme mail.*IMAP, POP3, flow.*SMTP/)])
    await work(smtp, 3600)
    expect(sent).toHaveLength(2)
  })

  test('sends further updates 5 minutes apart', async () => {
    const [smtp, imap, pop3] = await four()
    await fail(smtp)
    await fail(imap)
    await work(smtp, 120)
    await fail(pop3)
    await work(smtp, 280)
    expect(told()).toEqual(['DOWN Acme mail SMTP', 'DOWN Acme mail IMAP'])
    await work(smtp, 20)
    expect(told().slice(2)).toEqual(['DOWN Acme mail POP3'])
    expect(sent[2]).toContain('; IMAP, SMTP down; flow unknown')
  })

  test('sends one SMS if two coordinators run their steps concurrently', async () => {
    const [smtp, imap] = await two({ steps: [{ after_s: 60 }] })
    for (const monitor of [smtp, imap]) await fail(monitor)
    await smtp.passTime(60)
    const other = { ...smtp.context, coordinatorId: newId() }
    await Promise.all([reviewAlertsNext(smtp.context), reviewAlertsNext(other)])
    await work(smtp)
    await work(smtp, 600)
    expect(sent).toEqual([expect.stringMatching(/^DOWN Acme mail.*IMAP, SMTP/)])
    expect([...(await smtp.events()), ...(await imap.events())]).toContain('joined')
  })

  test('is reported in full by later steps', async () => {
    const [smtp, imap] = await two({ steps: [{ after_s: 0 }, { after_s: 600 }] })
    await fail(smtp)
    await fail(imap)
    await work(smtp, 120)
    await work(smtp, 480)
    expect(sent).toEqual([
      expect.stringContaining('; IMAP unknown'),
      expect.stringContaining('; SMTP down'),
      expect.stringMatching(/^DOWN Acme mail.*IMAP, SMTP/),
    ])
  })

  test('ends with one SMS if all recover within 5 minutes', async () => {
    const monitors = await four()
    for (const monitor of monitors) await fail(monitor)
    await work(monitors[0], 120)
    for (const monitor of monitors) {
      await work(monitor, 60)
      await recover(monitor)
    }
    expect(sent.slice(2)).toEqual([expect.stringMatching(/^UP Acme mail/)])
  })

  test('ends with one SMS if the monitor that alerted recovers last', async () => {
    const [smtp, imap] = await two()
    await fail(smtp)
    await fail(imap)
    await recover(imap)
    expect(sent).toHaveLength(1)
    await recover(smtp)
    expect(told()).toEqual(['DOWN Acme mail SMTP', 'UP Acme mail: IMAP, SMTP'])
  })

  test('also if the other opened a moment earlier, but was committed later', async () => {
    const [smtp, imap] = await two()
    await fail(smtp)
    const id = await fail(imap)
    await imap.admin`
      update incidents set opened_at = opened_at - interval '30 s', down_at = down_at - interval '30 s'
      where id = ${id}`
    await recover(imap)
    await recover(smtp)
    expect(told()).toEqual(['DOWN Acme mail SMTP', 'UP Acme mail: IMAP, SMTP'])
  })

  test('gives a webhook the events of each incident at once', async () => {
    const [smtp, imap] = await two()
    await own.admin`update contact_methods set kind = 'webhook' where id = ${smtp.methodId}`
    await fail(smtp)
    await fail(imap)
    await recover(imap)
    expect(await imap.events()).toContain('joined')
    expect(await imap.pages()).toMatchObject([{ kind: 'down' }, { kind: 'resolved' }])
  })
})

describe('a monitor that an SMS reports as healthy', () => {
  test('is in the next update when it fails', async () => {
    const [smtp, imap] = await two()
    await pass(imap)
    await fail(smtp)
    expect(sent).toEqual([expect.stringContaining('; IMAP up')])
    await failLater(imap)
    await work(imap, 120)
    expect(told()).toEqual(['DOWN Acme mail SMTP', 'DOWN Acme mail IMAP'])
  })

  test('is in the next update when it fails, even if a later step reported it', async () => {
    const [smtp, imap] = await two({ steps: [{ after_s: 0 }, { after_s: 300 }] })
    await fail(smtp)
    await pass(imap)
    await work(smtp, 300)
    expect(sent).toEqual([expect.stringContaining('; IMAP unknown'), expect.stringContaining('; IMAP up')])
    await failLater(imap)
    await work(imap, 300)
    expect(told().slice(2)).toEqual(['DOWN Acme mail IMAP'])
  })

  test('is in the next update when it fails, even if an update reported its recovery', async () => {
    const [smtp, imap] = await two()
    await fail(smtp)
    await fail(imap)
    await work(smtp, 120)
    await recover(imap)
    await work(smtp, 300)
    expect(sent.at(-1)).toMatch(/^STILL DOWN Acme mail.*SMTP.*IMAP/)
    await failLater(imap)
    await work(imap, 300)
    expect(sent.slice(3)).toEqual([expect.stringMatching(/^(DOWN|UNSTABLE) Acme mail IMAP /)])
  })

  test('is never one whose last pass was just as the server went down', async () => {
    const [smtp, imap] = await two()
    await pass(imap, 1220)
    await fail(smtp)
    expect(sent).toEqual([expect.stringContaining('; IMAP unknown')])
  })
})

describe('somebody who has acknowledged', () => {
  test('one incident is still alerted about those that joined it, and about later failures', async () => {
    const [smtp, imap, pop3] = await four()
    const id = await fail(smtp)
    await fail(imap)
    expect(await smtp.acknowledge(id, 'Alice')).toBe(true)
    expect(await imap.incidents()).toMatchObject([{ acknowledged_by: null }])
    await work(smtp, 120)
    await fail(pop3)
    await work(smtp, 300)
    expect(told()).toEqual(['DOWN Acme mail SMTP', 'DOWN Acme mail IMAP', 'DOWN Acme mail POP3'])
  })

  test('is notified once when everything has recovered', async () => {
    const [smtp, imap] = await two()
    const ids = [await fail(smtp), await fail(imap)] as const
    await work(smtp, 120)
    await smtp.acknowledge(ids[0], 'Alice')
    await imap.acknowledge(ids[1], 'Alice')
    for (const monitor of [smtp, imap]) await recover(monitor)
    await work(smtp, 600)
    expect(sent.slice(2)).toEqual([expect.stringMatching(/^UP Acme mail/)])
  })
})

describe('a monitor that still fails after the incident that alerted', () => {
  test('is tested at once, and the next SMS is a DOWN for it instead of a recovery', async () => {
    const [smtp, imap] = await two()
    await fail(smtp)
    await fail(imap)
    const asked = (await imap.askedRegions()).length
    await recover(smtp)
    expect((await imap.askedRegions()).length).toBe(asked + 3)
    await work(imap, 120)
    expect(sent.slice(1)).toEqual([expect.stringMatching(/^DOWN Acme mail.*IMAP.*SMTP/)])
    await recover(imap)
    expect(told().slice(2)).toEqual(['UP Acme mail'])
  })

  test('is reported at once if that incident was closed manually', async () => {
    const [smtp, imap] = await two()
    const id = await fail(smtp)
    await fail(imap)
    await inTransaction(smtp.context, (tx) =>
      endIncidentByHand(tx, { customer_id: smtp.customerId, id, monitor_id: smtp.id }, 'resolved_by_hand'),
    )
    await work(smtp)
    expect(sent.slice(1)).toEqual([expect.stringMatching(/^DOWN Acme mail.*IMAP/)])
  })

  test('delays a partial recovery by 5 minutes, which then reads STILL DOWN', async () => {
    const [smtp, imap] = await two()
    await fail(smtp)
    await fail(imap)
    await work(smtp, 120)
    await work(smtp, 600)
    await recover(smtp)
    await work(smtp, 280)
    expect(sent).toHaveLength(2)
    await work(smtp, 20)
    await recover(imap)
    expect(sent.slice(2)).toEqual([
      expect.stringMatching(/^STILL DOWN Acme mail.*IMAP.*SMTP/),
      expect.stringMatching(/^UP Acme mail /),
    ])
  })
})

describe('an incident has its own escalation', () => {
  /** The same person still gets it as an update. */
  async function expectOwnEscalation(imap: WatchedMonitor): Promise<void> {
    await fail(imap)
    await work(imap, 120)
    expect(told()).toEqual(['DOWN Acme mail SMTP', 'DOWN Acme mail IMAP'])
    expect((await imap.events()).slice(0, 2)).toEqual(['opened', 'paged'])
  }

  test('if it has another escalation policy', async () => {
    const [smtp, imap] = await two()
    const policyId = newId()
    await own.admin`
      insert into escalation_policies (customer_id, id, name, steps, repeat)
      select customer_id, ${policyId}, 'others', steps, repeat from escalation_policies
      where id = ${smtp.policyId}`
    await own.admin`update monitors set escalation_policy_id = ${policyId} where id = ${imap.id}`
    await fail(smtp)
    await expectOwnEscalation(imap)
  })

  test('if the last step of the other incident is an hour old', async () => {
    const [smtp, imap] = await two()
    await fail(smtp)
    await work(smtp, 3600)
    await expectOwnEscalation(imap)
  })

  test('if the other monitor is in maintenance, and so alerts nobody else', async () => {
    const [smtp, imap] = await two()
    await fail(smtp)
    await insertMaintenanceWindow(own.admin, {
      id: newId(),
      customer_id: smtp.customerId,
      name: 'Patches',
      monitor_ids: [smtp.id],
      schedule: { kind: 'once', starts_ms: Date.now() - hourMs, ends_ms: Date.now() + hourMs },
    })
    await expectOwnEscalation(imap)
  })

  test('once the monitor has left the mail system', async () => {
    const [smtp, imap] = await two()
    await fail(smtp)
    await fail(imap)
    await own.admin`update monitors set mail_system_id = null where id = ${imap.id}`
    await reviewAfterEdit(own.database.system, imap.customerId)
    await work(imap)
    expect(told()).toEqual(['DOWN Acme mail SMTP', 'DOWN Acme mail IMAP'])
    expect(sent[1]).not.toContain('SMTP')
    expect((await imap.escalations()).map(({ progress }) => progress.joined)).toEqual([undefined])
  })
})
