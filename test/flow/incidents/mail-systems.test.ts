/** One outage of several monitors of a mail system makes one SMS, and nobody is left with a false all-clear. */
import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest'
import { hourMs } from '../../../common/durations.ts'
import { escalateNext } from '../../../coordinator/flow/alerts/escalate.ts'
import { sendNextPage } from '../../../coordinator/flow/alerts/send-sms.ts'
import { acknowledge, endIncidentByHand } from '../../../coordinator/flow/incidents/incident.ts'
import { amendPaging } from '../../../coordinator/store/alerts/incident-steps.ts'
import { transactionOn } from '../../../coordinator/store/flow-store.ts'
import { insertMailSystem } from '../../../coordinator/store/monitors/mail-systems.ts'
import { insertMaintenanceWindow } from '../../../coordinator/store/monitors/maintenance.ts'
import { freshDatabase, type TestDatabase } from '../../support/database.ts'
import { sendingThrough } from '../../support/settings.ts'
import { newId, WatchedMonitor } from '../../support/watched-monitor.ts'

let own: TestDatabase
beforeAll(async () => {
  own = await freshDatabase()
})
afterAll(() => own?.drop())

/** What phones have received, without the number. */
let sent: string[] = []
beforeEach(async () => {
  sent = []
  await own.admin`update pages set state = 'cancelled' where state in ('pending', 'sending')`
  await own.admin`update incidents set next_step_at = null where next_step_at is not null`
})

type Options = Parameters<typeof WatchedMonitor.create>[1]

/** Well monitors of one mail system, and one customer. */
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

/** Takes what steps are due and sends what pages are due. */
async function work({ context }: WatchedMonitor): Promise<void> {
  const gateway = {
    name: 'sound',
    kind: 'played',
    send: async ({ text }: { text: string }) => {
      sent.push(text)
      return {}
    },
  }
  while (await escalateNext(context)) {}
  const sending = sendingThrough(context, [gateway])
  while (await sendNextPage(sending)) {}
}

async function fail(monitor: WatchedMonitor): Promise<string> {
  const id = await monitor.goDown()
  await work(monitor)
  return id
}

/** A test that began `agoS` before the story passes. The outages of the story began 20 minutes before it. */
async function pass(monitor: WatchedMonitor, agoS = 900): Promise<void> {
  await monitor.report('ap', [{ outcome: 'ok', agoS, cause: 'open' }])
  await monitor.judge()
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

const haveIt = ({ context, customerId, id: monitor_id }: WatchedMonitor, id: string) =>
  own.database.system.begin((sql) =>
    acknowledge(
      { ...context, ...transactionOn(sql) },
      { customer_id: customerId, id, monitor_id, kind: 'down' },
      'Alice',
      'customer',
    ),
  )

/** `DOWN Acme mail: SMTP`, `UP Acme mail`, … in the order in which they were sent. */
const told = () =>
  sent.map((text) => {
    const [, begin = text, cause = ''] = /^(.*?) since .{5} UTC \d+ \w+(?:: (\w+):)?/.exec(text) ?? []
    return cause === '' ? begin : `${begin}: ${cause}`
  })

type Two = [WatchedMonitor, WatchedMonitor]
type Four = [...Two, WatchedMonitor, WatchedMonitor]
const two = (options?: Options) => acme(['SMTP', 'IMAP'], options) as Promise<Two>
const four = (options?: Options) => acme(['SMTP', 'IMAP', 'POP3', 'flow'], options) as Promise<Four>

describe('an outage of several monitors of one mail system', () => {
  test('makes one SMS, at once, which says how the others stand', async () => {
    const [smtp, ...others] = await four()
    await fail(smtp)
    expect(sent).toEqual([
      expect.stringMatching(
        /^DOWN Acme mail since \d\d:\d\d UTC \d+ \w+: SMTP: mail accepted, not back in 10 min; IMAP, POP3, flow unknown/,
      ),
    ])
    for (const monitor of others) {
      await fail(monitor)
      expect(await monitor.events()).toEqual(['opened', 'joined'])
      expect(await monitor.pages()).toEqual([])
    }
    expect(sent).toHaveLength(1)
  })

  test('makes one SMS where two coordinators take their steps at the same moment', async () => {
    const [smtp, imap] = await two({ steps: [{ after_s: 60 }] })
    for (const monitor of [smtp, imap]) await fail(monitor)
    for (const monitor of [smtp, imap]) await monitor.passTime(60)
    const other = { ...smtp.context, coordinatorId: newId() }
    expect(await Promise.all([escalateNext(smtp.context), escalateNext(other)])).toEqual([true, true])
    await work(smtp)
    expect(sent).toHaveLength(1)
    expect([...(await smtp.events()), ...(await imap.events())]).toContain('joined')
  })

  test('is told in full by the further steps', async () => {
    const [smtp, imap] = await two({ steps: [{ after_s: 0 }, { after_s: 300 }] })
    await fail(smtp)
    await fail(imap)
    await smtp.passTime(300)
    await work(smtp)
    expect(sent).toEqual([expect.stringContaining('; IMAP unknown'), expect.stringContaining('; IMAP down')])
  })

  test('is over with one SMS where all come back within a minute', async () => {
    const monitors = await four()
    for (const monitor of monitors) await fail(monitor)
    for (const monitor of monitors) await recover(monitor)
    expect(told()).toEqual(['DOWN Acme mail: SMTP', 'UP Acme mail'])
  })

  test('is over with one SMS where the one that paged comes back last', async () => {
    const [smtp, imap] = await two()
    await fail(smtp)
    await fail(imap)
    await recover(imap)
    expect(sent).toHaveLength(1)
    await recover(smtp)
    expect(told()).toEqual(['DOWN Acme mail: SMTP', 'UP Acme mail'])
  })
})

describe('what an SMS has reported as healthy', () => {
  test('gets its own alert when it fails', async () => {
    const [smtp, imap] = await two()
    await pass(imap)
    await fail(smtp)
    expect(sent).toEqual([expect.stringContaining('; IMAP up')])
    await failLater(imap)
    expect(told()).toEqual(['DOWN Acme mail: SMTP', 'DOWN Acme mail: IMAP'])
    expect(await imap.events()).not.toContain('joined')
  })

  test('gets it also if a later step reported it', async () => {
    const [smtp, imap] = await two({ steps: [{ after_s: 0 }, { after_s: 300 }] })
    await fail(smtp)
    await pass(imap)
    await smtp.passTime(300)
    await work(smtp)
    expect(sent).toEqual([expect.stringContaining('; IMAP unknown'), expect.stringContaining('; IMAP up')])
    await failLater(imap)
    expect(told().at(-1)).toBe('DOWN Acme mail: IMAP')
  })

  test('gets it also if its own recovery SMS reported it', async () => {
    const [smtp, imap] = await two({ steps: [{ after_s: 0 }, { after_s: 300 }] })
    await fail(smtp)
    await fail(imap)
    await smtp.passTime(300)
    await work(smtp)
    await recover(imap)
    expect(told().at(-1)).toBe('UP Acme mail IMAP')
    await failLater(imap)
    expect(sent.at(-1)).toMatch(/^(DOWN|UNSTABLE) Acme mail .*: IMAP: /)
  })

  test('gets it also if another one that was reported healthy has just alerted', async () => {
    const [smtp, imap, pop3] = await four()
    for (const monitor of [imap, pop3]) await pass(monitor)
    await haveIt(smtp, await fail(smtp))
    for (const monitor of [imap, pop3]) await failLater(monitor)
    expect(told()).toEqual(['DOWN Acme mail: SMTP', 'DOWN Acme mail: IMAP', 'DOWN Acme mail: POP3'])
  })

  test('is not what last passed in the moments in which the server went down', async () => {
    const [smtp, imap] = await two()
    await pass(imap, 1220)
    await fail(smtp)
    await failLater(imap)
    expect(sent).toEqual([expect.stringContaining('; IMAP unknown')])
    expect(await imap.events()).toEqual(['opened', 'joined'])
  })
})

describe('somebody who has acknowledged', () => {
  test('has taken on what had joined by then, and gets a new SMS for what fails later', async () => {
    const [smtp, imap, pop3] = await four()
    const id = await fail(smtp)
    await fail(imap)
    expect(await haveIt(smtp, id)).toBe(true)
    expect(await imap.incidents()).toMatchObject([{ acknowledged_by: 'Alice' }])
    await fail(pop3)
    expect(told()).toEqual(['DOWN Acme mail: SMTP', 'DOWN Acme mail: POP3'])
    expect(sent[1]).toContain('; IMAP, SMTP down; flow unknown')
  })

  test('hears once that all of it is back', async () => {
    const [smtp, imap] = await two()
    const id = await fail(smtp)
    await fail(imap)
    await haveIt(smtp, id)
    for (const monitor of [smtp, imap]) await recover(monitor)
    expect(told()).toEqual(['DOWN Acme mail: SMTP', 'UP Acme mail'])
  })
})

describe('what still fails after the incident that has paged', () => {
  test('is tested at once, and gets an SMS of its own if it is not back within a minute', async () => {
    const [smtp, imap] = await two()
    await fail(smtp)
    await fail(imap)
    const asked = (await imap.askedRegions()).length
    await recover(smtp)
    expect((await imap.askedRegions()).length).toBe(asked + 3)
    expect(sent).toHaveLength(1)
    await imap.passTime(60)
    await work(imap)
    expect(told().toSorted()).toEqual(['DOWN Acme mail: IMAP', 'DOWN Acme mail: SMTP', 'UP Acme mail SMTP'])
    expect(sent.find((text) => text.startsWith('UP'))).toContain('; IMAP still down')
    expect(sent.find((text) => text.includes(': IMAP:'))).toContain('; SMTP up')
    await recover(imap)
    expect(told().at(-1)).toBe('UP Acme mail')
  })

  test('gets it although that incident stays open, where mail comes and goes and the all-clear waits', async () => {
    const [smtp, imap] = await two()
    await fail(smtp)
    await recover(smtp)
    await smtp.goDownAgain()
    await work(smtp)
    await fail(imap)
    expect(told()).toEqual(['DOWN Acme mail: SMTP', 'UP Acme mail', 'UNSTABLE Acme mail'])
    for (const region of ['eu', 'us', 'ap'])
      await smtp.report(region, [{ outcome: 'ok', agoS: -250, tookS: 0, cause: 'open' }])
    await smtp.judge()
    expect(await smtp.events()).toContain('all_clear_waits')
    await imap.passTime(60)
    await work(imap)
    expect(sent.at(-1)).toMatch(/^DOWN Acme mail since .*: IMAP: .*; SMTP unknown/)
  })

  test('gets it at once where a person has closed that incident', async () => {
    const [smtp, imap] = await two()
    const id = await fail(smtp)
    await fail(imap)
    await own.database.system.begin((sql) =>
      endIncidentByHand(
        { ...smtp.context, ...transactionOn(sql) },
        { customer_id: smtp.customerId, id, monitor_id: smtp.id },
        'resolved_by_hand',
      ),
    )
    await work(smtp)
    expect(told()).toContain('DOWN Acme mail: IMAP')
  })

  test('has its all-clear told to whoever has read that it fails', async () => {
    const [smtp, imap] = await two({ steps: [{ after_s: 0 }, { after_s: 300 }] })
    await fail(smtp)
    await fail(imap)
    await smtp.passTime(300)
    await work(smtp)
    await recover(imap)
    expect(told()).toEqual(['DOWN Acme mail: SMTP', 'DOWN Acme mail: SMTP', 'UP Acme mail IMAP'])
    expect(sent[2]).toContain('; SMTP still down')
  })
})

describe('an SMS of its own goes out', () => {
  test('by another escalation policy', async () => {
    const [smtp, imap] = await two()
    const policyId = newId()
    await own.admin`
      insert into escalation_policies (customer_id, id, name, steps, repeat)
      select customer_id, ${policyId}, 'others', steps, repeat from escalation_policies
      where id = ${smtp.policyId}`
    await own.admin`update monitors set escalation_policy_id = ${policyId} where id = ${imap.id}`
    await fail(smtp)
    await fail(imap)
    expect(told()).toEqual(['DOWN Acme mail: SMTP', 'DOWN Acme mail: IMAP'])
  })

  test('where the last SMS of the other incident is an hour old', async () => {
    const [smtp, imap] = await two()
    await fail(smtp)
    await own.admin`update pages set created_at = created_at - interval '1 hour'`
    await fail(imap)
    expect(told()).toEqual(['DOWN Acme mail: SMTP', 'DOWN Acme mail: IMAP'])
  })

  test('where the other monitor is in maintenance, and so calls nobody else', async () => {
    const [smtp, imap] = await two()
    await fail(smtp)
    await insertMaintenanceWindow(own.admin, {
      id: newId(),
      customer_id: smtp.customerId,
      name: 'Patches',
      monitor_ids: [smtp.id],
      schedule: { kind: 'once', starts_ms: Date.now() - hourMs, ends_ms: Date.now() + hourMs },
    })
    await fail(imap)
    expect(told()).toEqual(['DOWN Acme mail: SMTP', 'DOWN Acme mail: IMAP'])
  })

  test('once the monitor has left the mail system', async () => {
    const [smtp, imap] = await two()
    await fail(smtp)
    await fail(imap)
    await own.admin`update monitors set mail_system_id = null where id = ${imap.id}`
    await amendPaging(own.database.system, imap.customerId, [imap.id])
    await work(imap)
    expect(told()).toEqual(['DOWN Acme mail: SMTP', 'DOWN Acme mail IMAP'])
  })
})
