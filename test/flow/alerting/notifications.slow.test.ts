/**
 * Who is alerted, when, and through which gateway: steps, rounds, failing gateways, dead coordinators. Only
 * the gateways are fake.
 */

import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { MailscoutError } from '../../../common/errors.ts'
import type { Gateway } from '../../../coordinator/channels/sms/gateways/gateway.ts'
import { outageLength } from '../../../coordinator/core/text/uptime.ts'
import { inTransaction } from '../../../coordinator/flow/context.ts'
import { endIncidentByHand } from '../../../coordinator/flow/incidents/incident.ts'
import { notificationQueue } from '../../../coordinator/flow/notifications/dispatcher.ts'
import { startRunner } from '../../../coordinator/flow/queues/runner.ts'
import { saveHeartbeat } from '../../../coordinator/store/fleet/probe-link.ts'
import type { ClaimedNotification } from '../../../coordinator/store/notifications/outbox.ts'
import { readBacklog } from '../../../coordinator/store/operations/backlog.ts'
import { dropEarlierAlerts } from '../../support/alerting/time.ts'
import { reviewAlertsNext } from '../../support/coordinator/queues.ts'
import { sendingThrough } from '../../support/coordinator/settings.ts'
import { freshDatabase, type TestDatabase } from '../../support/database/database.ts'
import { reviewAlerts, type SendContext, sendNextNotification } from '../../support/notifications/sending.ts'
import { newId, WatchedMonitor } from '../../support/samples/watched-monitor.ts'
import { variant } from '../../support/variant.ts'

let own: TestDatabase
beforeAll(async () => {
  own = await freshDatabase()
})
afterAll(() => own?.drop())

type Answer = 'accepts' | 'GATEWAY_REFUSED' | 'GATEWAY_UNAVAILABLE' | 'GATEWAY_OUTCOME_UNKNOWN'

/** A gateway that gives these responses, repeating the last one, and records what it was sent. */
function gateway(name: string, ...answers: Answer[]): Gateway & { sent: string[] } {
  const sent: string[] = []
  return {
    name,
    kind: 'played',
    sent,
    async send({ to, text }) {
      sent.push(`${to} ${text}`)
      const answer = answers.length > 1 ? answers.shift() : answers[0]
      if (answer !== undefined && answer !== 'accepts')
        throw new MailscoutError(answer, `${name} says ${answer}`)
      return { providerId: `${name}-${sent.length}` }
    },
  }
}

async function send(context: SendContext): Promise<number> {
  let count = 0
  while (await sendNextNotification(context)) count += 1
  return count
}

const down = async (options: Parameters<typeof WatchedMonitor.create>[1] = {}) => {
  await dropEarlierAlerts(own.admin)
  const monitor = await WatchedMonitor.create(own, options)
  const incidentId = await monitor.goDown()
  const inHand = new Set<ClaimedNotification>()
  const sending = (...gateways: Gateway[]): SendContext => ({
    ...sendingThrough(monitor.context, gateways),
    inHand,
  })
  const incident = { customer_id: monitor.customerId, id: incidentId, monitor_id: monitor.id }
  return { monitor, incident, sending }
}

/** An alert was sent, the monitor has recovered, and the recovery notification is due. */
const recovered = async () => {
  const story = await down()
  await send(story.sending(gateway('sound', 'accepts')))
  await story.monitor.recover()
  const recovery = async () => (await story.monitor.pages()).find(({ kind }) => kind === 'resolved')
  return { ...story, recovery }
}

describe('steps', () => {
  const stepsTaken = async (monitor: WatchedMonitor) => {
    await reviewAlerts(monitor.context)
    return (await monitor.pages()).map(({ step, round }) => `${round}.${step}`)
  }

  test('run in order after their delays, then repeat in rounds until the policy is exhausted', async () => {
    const { monitor } = await down({ steps: [{ after_s: 0 }, { after_s: 300 }], repeat: 1 })
    const all = ['0.0', '0.1', '1.0', '1.1']
    for (const [index, wait] of [300, 15 * 60, 300].entries()) {
      await monitor.passTime(wait - 10)
      expect(await stepsTaken(monitor)).toEqual(all.slice(0, index + 1))
      await monitor.passTime(10)
      expect(await stepsTaken(monitor)).toEqual(all.slice(0, index + 2))
    }
    await monitor.passTime(86_400)
    expect(await stepsTaken(monitor)).toEqual(all)
    expect((await monitor.events()).filter((type) => type === 'policy_exhausted')).toHaveLength(1)
  })

  test('notify a phone that several contacts share once per step, and once on recovery', async () => {
    const { monitor, sending } = await down({ steps: [{ after_s: 60 }] })
    const { customerId, contactId } = monitor
    const duty = newId()
    await own.admin`insert into contacts (customer_id, id, name) values (${customerId}, ${duty}, 'On duty')`
    await own.admin`
      insert into contact_methods (customer_id, id, contact_id, kind, address)
      values (${customerId}, ${newId()}, ${duty}, 'sms', '+61400000001')`
    const steps = [
      { after_s: 60, contact_ids: [contactId, duty] },
      { after_s: 60, contact_ids: [duty] },
    ]
    await own.admin`update escalation_policies set steps = ${own.admin.json(steps)}
      where id = ${monitor.policyId}`
    const sound = gateway('sound', 'accepts')
    for (const _ of steps) {
      await monitor.passTime(60)
      await reviewAlerts(monitor.context)
      await send(sending(sound))
    }
    await monitor.recover()
    await send(sending(sound))
    expect(sound.sent.map((text) => text.split(' ')[1])).toEqual(['DOWN', 'DOWN', 'UP'])
  })

  test('count as overdue once due, until they are taken', async () => {
    const { monitor } = await down({ steps: [{ after_s: 0 }, { after_s: 300 }] })
    const overdueS = async () => (await readBacklog(own.database.system)).oldest_s.escalation_step
    await monitor.passTime(360)
    expect(await overdueS()).toBeGreaterThanOrEqual(59)
    expect(await stepsTaken(monitor)).toEqual(['0.0', '0.1'])
    expect(await overdueS()).toBe(0)
  })

  test('end when somebody acknowledges', async () => {
    const { monitor, incident } = await down({ steps: [{ after_s: 0 }, { after_s: 300 }] })
    expect(await monitor.acknowledge(incident.id, 'Alice')).toBe(true)
    await monitor.passTime(300)
    expect(await stepsTaken(monitor)).toEqual(['0.0'])
  })

  test('a delayed first step runs once after its delay, on whichever coordinator is first', async () => {
    const { monitor } = await down({ steps: [{ after_s: 120 }] })
    expect(await monitor.pages()).toEqual([])
    await monitor.passTime(120)
    const other = { ...monitor.context, coordinatorId: newId() }
    const taken = await Promise.all([reviewAlertsNext(monitor.context), reviewAlertsNext(other)])
    expect(taken.filter(Boolean)).toHaveLength(1)
    expect(await monitor.pages()).toHaveLength(1)
  })

  test('a step with nobody in it is logged, and the next follows at once', async () => {
    await dropEarlierAlerts(own.admin)
    const monitor = await WatchedMonitor.create(own, { steps: [{ after_s: 0 }, { after_s: 60 }] })
    await own.admin`delete from contact_methods where customer_id = ${monitor.customerId}`
    await monitor.goDown()
    expect(await monitor.events()).toEqual(['opened', 'nobody_to_page', 'nobody_to_page', 'policy_exhausted'])
  })

  test('the incident of a monitor without a policy records no_policy', async () => {
    const { monitor } = await down({ settings: { escalation_policy_id: null } })
    expect(await monitor.events()).toEqual(['opened', 'no_policy'])
  })
})

describe('too few healthy locations', () => {
  const unconfirmed = async () => {
    const monitor = await WatchedMonitor.create(own, { regions: ['eu', 'us'] })
    await monitor.becomeUnconfirmed()
    return monitor
  }

  test('alert only the operator', async () => {
    const monitor = await unconfirmed()
    expect(await monitor.incidents()).toMatchObject([{ kind: 'unconfirmed' }])
    expect(await monitor.pages()).toMatchObject([
      { kind: 'unconfirmed', recipient: 'operator', address: '+61400000000' },
    ])
  })

  test('the customer is alerted when the confirming result arrives, even though the operator has acknowledged', async () => {
    const monitor = await unconfirmed()
    const [{ id } = {}] = await monitor.incidents()
    await monitor.acknowledge(String(id), 'operator', 'team')
    await monitor.report('us', [{ outcome: 'timeout', agoS: 600, ...(await monitor.job('us')) }])
    await monitor.evaluate()
    expect(await monitor.incidents()).toMatchObject([{ id, kind: 'down', acknowledged_at: null }])
    expect(await monitor.pages()).toMatchObject([
      { kind: 'unconfirmed' },
      { kind: 'down', address: '+61400000001' },
    ])
  })

  test('the incident ends without notifying the customer when tests pass again', async () => {
    const monitor = await unconfirmed()
    await own.admin`update pages set state = 'accepted' where kind = 'unconfirmed'`
    await monitor.report('us', [{ outcome: 'ok', agoS: 5, ...(await monitor.job('us')) }])
    await monitor.report('eu', [{ outcome: 'ok', agoS: 5, cause: 'open' }])
    await monitor.evaluate()
    expect(await monitor.incidents()).toMatchObject([
      { kind: 'unconfirmed', resolved_at: expect.any(Number) },
    ])
    expect((await monitor.pages()).map(({ kind, recipient }) => [kind, recipient])).toEqual([
      ['unconfirmed', 'operator'],
      ['unconfirmed_resolved', 'operator'],
    ])
  })
})

describe('sending', () => {
  test('falls back to the next gateway if one rejects or is unavailable', async () => {
    const { monitor, sending } = await down()
    const first = gateway('first', 'GATEWAY_UNAVAILABLE')
    const second = gateway('second', 'GATEWAY_REFUSED')
    const third = gateway('third', 'accepts')
    expect(await send(sending(first, second, third))).toBe(1)
    expect(third.sent).toEqual([expect.stringMatching(/^\+61400000001 DOWN Mail of Example/)])
    expect(await monitor.pages()).toMatchObject([
      { state: 'accepted', gateway: 'third', provider_id: 'third-1', attempts: 1 },
    ])
    expect(await monitor.events()).toContain('page_accepted')
  })

  test('is retried after a delay if no gateway works, and not earlier', async () => {
    const { monitor, sending } = await down()
    const busy = gateway('busy', 'GATEWAY_UNAVAILABLE', 'accepts')
    await send(sending(busy))
    expect(await monitor.pages()).toMatchObject([
      { state: 'pending', doubts: 0, last_error: expect.stringContaining('busy') },
    ])
    expect(await send(sending(busy))).toBe(0)
    await monitor.passTime(2)
    expect(await send(sending(busy))).toBe(1)
    expect(busy.sent[1]).not.toContain('(repeat)')
    expect(await monitor.pages()).toMatchObject([{ state: 'accepted', attempts: 2 }])
  })

  variant(
    'is retried every minute if all gateways reject, so it succeeds once an account is topped up',
    async () => {
      const { monitor, sending } = await down()
      const refusing = [gateway('first', 'GATEWAY_REFUSED'), gateway('second', 'GATEWAY_REFUSED')]
      for (let minute = 0; minute < 180; minute++) {
        expect(await send(sending(...refusing))).toBe(1)
        await monitor.passTime(60)
      }
      const toppedUp = gateway('first', 'accepts')
      await send(sending(toppedUp))
      expect(toppedUp.sent).toEqual([expect.not.stringContaining('(repeat)')])
      expect(await monitor.pages()).toMatchObject([{ state: 'accepted' }])
    },
  )

  variant(
    'a recovery notification that all gateways reject is logged as failed after about two hours, then queued again',
    async () => {
      const { monitor, sending, recovery } = await recovered()
      const strict = gateway('strict', 'GATEWAY_REFUSED')
      for (let minute = 0; minute < 130; minute++) {
        expect(await recovery()).toMatchObject({ state: 'pending' })
        await send(sending(strict))
        await monitor.passTime(60)
      }
      expect(await recovery()).toMatchObject({ state: 'failed', attempts: 130 })
      expect(await monitor.events()).toContain('page_failed')
      const sound = gateway('sound', 'accepts')
      await send(sending(sound))
      expect(sound.sent).toEqual([expect.stringMatching(/ UP /)])
    },
  )

  test('after an unknown outcome, the alert is resent through another gateway, marked as a repeat', async () => {
    const { monitor, sending } = await down()
    const silent = gateway('silent', 'GATEWAY_OUTCOME_UNKNOWN')
    const sound = gateway('sound', 'accepts')
    await send(sending(silent, sound))
    expect(silent.sent).toHaveLength(1)
    expect(sound.sent).toEqual([expect.stringMatching(/^\+61400000001 \(repeat\) DOWN .*Code \w{4}$/)])
    expect(await monitor.pages()).toMatchObject([
      { state: 'accepted', text: expect.stringMatching(/^\(repeat\)/) },
    ])
  })

  test('after unknown outcomes, the retry starts with another gateway instead of the unresponsive first one', async () => {
    const { monitor, sending } = await down()
    const silent = gateway('silent', 'GATEWAY_OUTCOME_UNKNOWN')
    const sound = gateway('sound', 'GATEWAY_OUTCOME_UNKNOWN', 'accepts')
    await send(sending(silent, sound))
    await monitor.passTime(15)
    await send(sending(silent, sound))
    expect(silent.sent).toHaveLength(1)
    expect(await monitor.pages()).toMatchObject([{ state: 'accepted', gateway: 'sound' }])
  })

  test('a recovery notification that long had no gateway is not abandoned at the first unknown outcome', async () => {
    const { monitor, sending, recovery } = await recovered()
    const away = gateway('away', 'GATEWAY_UNAVAILABLE')
    for (let i = 0; i < 10; i++) {
      await send(sending(away))
      await monitor.passTime(60)
    }
    await send(sending(gateway('silent', 'GATEWAY_OUTCOME_UNKNOWN')))
    expect(await recovery()).toMatchObject({ state: 'pending', attempts: 11 })
    await monitor.passTime(15)
    expect(await send(sending(gateway('sound', 'accepts')))).toBe(1)
    expect(await recovery()).toMatchObject({ state: 'accepted' })
  })

  test.each([
    ['an alert is retried for as long as its incident lasts', down, 'pending'],
    ['a recovery notification is abandoned after about two hours', recovered, 'failed'],
  ])('if no gateway works, %s', async (_what, story, state) => {
    const { monitor, sending } = await story()
    await own.admin`update pages set attempts = 200 where state = 'pending'`
    await send(sending(gateway('away', 'GATEWAY_UNAVAILABLE')))
    expect((await monitor.pages()).at(-1)).toMatchObject({ state, attempts: 201 })
  })

  test('an alert that no gateway accepts is overdue from its creation, however often it is postponed', async () => {
    const { monitor, sending } = await down()
    const overdueS = async () => (await readBacklog(own.database.system)).oldest_s.page
    await monitor.passTime(600)
    await send(sending(gateway('away', 'GATEWAY_UNAVAILABLE')))
    expect(await overdueS()).toBeGreaterThanOrEqual(600)
    await monitor.passTime(60)
    await send(sending(gateway('sound', 'accepts')))
    expect(await overdueS()).toBe(0)
  })

  test('all gateways are tried before a long delay, even if the first one tried does not respond', async () => {
    const { monitor, sending } = await down()
    await own.admin`update pages set attempts = 7, doubts = 7 where state = 'pending'`
    await send(sending(gateway('sound', 'accepts'), gateway('silent', 'GATEWAY_OUTCOME_UNKNOWN')))
    expect(await monitor.pages()).toMatchObject([{ state: 'accepted', gateway: 'sound' }])
  })

  test('unresponsive gateways are retried with backoff, then hourly until somebody acknowledges', async () => {
    const { monitor, sending } = await down()
    const mute = gateway('mute', 'GATEWAY_OUTCOME_UNKNOWN')
    const deaf = gateway('deaf', 'GATEWAY_OUTCOME_UNKNOWN')
    const triesAfter = async (seconds: number) => {
      await monitor.passTime(seconds)
      return await send(sending(mute, deaf))
    }
    expect(await triesAfter(0)).toBe(1)
    for (const waitS of [15, 30, 60, 120, 240, 480, 960, 1920, 3600, 3600, 3600, 3600])
      expect([await triesAfter(waitS - 14), await triesAfter(14)], `after ${waitS} s`).toEqual([0, 1])
    expect(await monitor.pages()).toMatchObject([{ state: 'pending' }])
    const [{ id } = {}] = await monitor.incidents()
    await monitor.acknowledge(String(id), 'Ann')
    await monitor.passTime(3600)
    expect(await send(sending(mute, deaf))).toBe(0)
    expect(await monitor.pages()).toMatchObject([{ state: 'cancelled' }])
  })

  test('a recovery notification is abandoned after eight unknown outcomes', async () => {
    const { sending, recovery } = await recovered()
    await own.admin`update pages set attempts = 7, doubts = 7 where state = 'pending'`
    await send(sending(gateway('silent', 'GATEWAY_OUTCOME_UNKNOWN')))
    expect(await recovery()).toMatchObject({ state: 'failed', attempts: 8 })
  })

  test('if a coordinator dies while sending, another resends the alert, marked as a repeat', async () => {
    const { monitor, sending } = await down()
    const vanished = { ...monitor.context, coordinatorId: newId() }
    await saveHeartbeat(monitor.sql, vanished.coordinatorId)
    const hanging: Gateway = { name: 'hanging', kind: 'played', send: () => new Promise(() => {}) }
    void sendNextNotification(sendingThrough(vanished, [hanging]))
    await expect.poll(async () => (await monitor.pages()).map(({ state }) => state)).toEqual(['sending'])
    const sound = gateway('sound', 'accepts')
    // The other coordinator keeps its claim while it is alive.
    expect(await send(sending(sound))).toBe(0)
    await own.admin`update coordinators set seen_at = now() - interval '6 seconds'
      where id = ${vanished.coordinatorId}`
    expect(await send(sending(sound))).toBe(1)
    expect(sound.sent).toEqual([expect.stringContaining('(repeat) DOWN')])
  })

  test('an alert whose claim or outcome was lost in a database failure is resent by the same coordinator, marked as a repeat', async () => {
    const { monitor, sending } = await down()
    await saveHeartbeat(monitor.sql, monitor.context.coordinatorId)
    const sound = gateway('sound', 'accepts')
    const context = sending(sound)
    // The claim is committed, but the outcome cannot be.
    await own.admin`alter table pages add constraint away check (state <> 'accepted') not valid`
    await expect(sendNextNotification(context)).rejects.toThrow('away')
    await own.admin`alter table pages drop constraint away`
    expect(await monitor.pages()).toMatchObject([{ state: 'sending' }])
    expect(await send(context)).toBe(1)
    expect(sound.sent).toEqual([expect.stringMatching(/ DOWN /), expect.stringMatching(/ \(repeat\) DOWN /)])
    expect(await monitor.pages()).toMatchObject([{ state: 'accepted' }])
  })

  test('a dispatcher does not reclaim what it has just claimed', async () => {
    const { monitor, sending } = await down()
    await saveHeartbeat(monitor.sql, monitor.context.coordinatorId)
    const sound = gateway('sound', 'accepts')
    const context = sending(sound)
    onTestFinished((await startRunner(context, [notificationQueue(context)])).stop)
    for (let count = 0; count < 8; count++) await context.database.notify('pages')
    await expect.poll(monitor.pages).toMatchObject([{ state: 'accepted', attempts: 1 }])
    expect(sound.sent).toHaveLength(1)
  })

  test('a coordinator whose heartbeat is late does not reclaim its own notification', async () => {
    const { monitor, sending } = await down()
    const hanging: Gateway = { name: 'hanging', kind: 'played', send: () => new Promise(() => {}) }
    void sendNextNotification(sending(hanging))
    await expect.poll(async () => (await monitor.pages()).map(({ state }) => state)).toEqual(['sending'])
    await own.admin`update coordinators set seen_at = now() - interval '6 seconds'
      where id = ${monitor.context.coordinatorId}`
    expect(await send(sending(gateway('sound', 'accepts')))).toBe(0)
  })
})

describe('the end of an incident', () => {
  test('cancels unsent alerts, and reports the outage instead of a recovery', async () => {
    const { monitor, sending } = await down()
    await monitor.recover()
    expect(await monitor.pages()).toMatchObject([{ kind: 'down', state: 'cancelled' }, { kind: 'past' }])
    expect(await send(sending(gateway('sound', 'accepts')))).toBe(1)
  })

  test('an alert that was in flight to a busy gateway at that moment is not retried', async () => {
    const { monitor, sending } = await down()
    const sound = gateway('sound', 'accepts')
    const answer = Promise.withResolvers<never>()
    const slow: Gateway = { name: 'slow', kind: 'played', send: () => answer.promise }
    const underWay = sendNextNotification(sending(slow))
    await expect.poll(async () => (await monitor.pages()).map(({ state }) => state)).toEqual(['sending'])
    await monitor.recover()
    answer.reject(new MailscoutError('GATEWAY_UNAVAILABLE', 'busy'))
    await underWay
    await monitor.passTime(10)
    await send(sending(sound))
    expect(sound.sent).toEqual([expect.stringMatching(/ WAS DOWN /)])
    expect((await monitor.pages()).find(({ kind }) => kind === 'down')).toMatchObject({ state: 'cancelled' })
  })

  test.each([
    [
      'is unavailable: it is reported afterwards',
      'GATEWAY_UNAVAILABLE',
      [expect.stringMatching(/ WAS DOWN /)],
    ],
    ['rejects it: it is reported afterwards', 'GATEWAY_REFUSED', [expect.stringMatching(/ WAS DOWN /)]],
    [
      'does not answer: those who may have missed the alert get the whole story',
      'GATEWAY_OUTCOME_UNKNOWN',
      [expect.stringMatching(/ WAS DOWN /)],
    ],
  ] as const)('while the first alert is being sent, and the gateway %s', async (_, error, told) => {
    const { monitor, sending } = await down()
    const answer = Promise.withResolvers<never>()
    const underWay = sendNextNotification(
      sending({ name: 'slow', kind: 'played', send: () => answer.promise }),
    )
    await expect.poll(async () => (await monitor.pages()).map(({ state }) => state)).toEqual(['sending'])
    await monitor.recover()
    answer.reject(new MailscoutError(error, 'no'))
    await underWay
    await monitor.passTime(60)
    const sound = gateway('sound', 'accepts')
    await send(sending(sound))
    expect(sound.sent).toEqual(told)
  })

  test("is reported with the incident's duration, up to the first passing test", async () => {
    const { monitor, sending } = await down()
    await send(sending(gateway('sound', 'accepts')))
    await monitor.recover()
    const [incident] = await monitor.incidents()
    const lastedMs = Number(incident?.first_pass_at) - Number(incident?.since_at)
    const recovery = (await monitor.pages()).find(({ kind }) => kind === 'resolved')
    expect(recovery?.text).toContain(`, after ${outageLength(lastedMs)} or longer. `)
  })

  test('is not reported to anyone who has since been alerted to a new outage', async () => {
    const { monitor, sending, recovery } = await recovered()
    await send(sending(gateway('away', 'GATEWAY_UNAVAILABLE')))
    await monitor.goDownAgain()
    const sound = gateway('sound', 'accepts')
    // The recovery notification has been queued longer than the new alert.
    await send(sending(sound))
    await monitor.passTime(60)
    await send(sending(sound))
    expect(sound.sent).toEqual([expect.stringMatching(/ (DOWN|UNSTABLE) /)])
    expect(await recovery()).toMatchObject({ state: 'cancelled' })
  })

  test('is held while a newer alert is in flight, and reported if that outage ends before its alert is delivered', async () => {
    const { monitor, incident, sending, recovery } = await recovered()
    await send(sending(gateway('away', 'GATEWAY_UNAVAILABLE')))
    await monitor.goDownAgain()
    await monitor.passTime(2)
    const answer = Promise.withResolvers<never>()
    const underWay = sendNextNotification(
      sending({ name: 'slow', kind: 'played', send: () => answer.promise }),
    )
    await expect.poll(async () => (await monitor.pages()).map(({ state }) => state)).toContain('sending')
    await monitor.passTime(10)
    const sound = gateway('sound', 'accepts')
    await send(sending(sound))
    expect(sound.sent).toEqual([])
    answer.reject(new MailscoutError('GATEWAY_UNAVAILABLE', 'no'))
    await underWay
    const id = String((await monitor.incidents()).at(-1)?.id)
    await inTransaction(monitor.context, (tx) =>
      endIncidentByHand(tx, { ...incident, id }, 'resolved_by_hand'),
    )
    await monitor.passTime(60)
    await send(sending(sound))
    expect(sound.sent).toEqual([expect.stringMatching(/ UP /)])
    expect(await recovery()).toMatchObject({ state: 'cancelled' })
  })

  test('if manual, is reported as closed rather than recovered, and the next failing test starts a new confirmation', async () => {
    const { monitor, incident, sending } = await down()
    const sound = gateway('sound', 'accepts')
    await send(sending(sound))
    await inTransaction(monitor.context, (tx) => endIncidentByHand(tx, incident, 'resolved_by_hand'))
    await monitor.evaluate()
    await send(sending(sound))
    expect(sound.sent[1]).toMatch(/CLOSED Mail of Example \S+ at .* closed manually\. Code \w{4}$/)
    expect(await monitor.incidents()).toMatchObject([{ closed: true }])
    // Only tests that started after the manual resolution count.
    await monitor.report('us', [{ outcome: 'timeout', agoS: 500, cause: 'open' }])
    await monitor.evaluate()
    expect((await monitor.state()).state.suspicion).toBeNull()
    await monitor.report('us', [{ outcome: 'timeout', agoS: -60, tookS: 0, cause: 'open' }], {
      controls: [monitor.selfCheck(-61)],
    })
    await monitor.evaluate()
    expect((await monitor.state()).state.suspicion).not.toBeNull()
  })
})
