/**
 * A fresh installation: no reference server replies, and the operator's phone is not set. Whatever happens to
 * the customers' mail, somebody must get an SMS.
 */
import assert from 'node:assert/strict'
import { after, before, describe, test } from 'node:test'
import { useLab, useMailscout } from '../lab/current.ts'
import type { Mailscout } from '../lab/mailscout.ts'
import { never } from '../lab/until.ts'
import type { MonitorOptions } from '../lab/watched.ts'

const lab = useLab()
/**
 * How long after the maximum time to alert the confirmation is abandoned: a second timeout, plus time for the
 * result.
 */
const givenUpMs = 60_000

describe('without reference servers, and without an operator phone', { concurrency: 3 }, () => {
  let mailscout: Mailscout
  const restart = async (changes?: Record<string, string>) => {
    await mailscout.coordinator.stop()
    mailscout.coordinator.start(changes)
    await mailscout.coordinator.awaitLog(/coordinator ready/)
    for (const region of ['eu', 'us', 'ap'] as const) await mailscout.awaitConnected(region)
  }
  before(async () => {
    mailscout = await useMailscout()
    await mailscout.unwatchAll()
    await mailscout.parts.reference.stop()
    await restart({ MAILSCOUT_OPERATOR_PHONE: '' })
  })
  after(async () => {
    mailscout.parts.reference.start()
    await restart()
  })

  type Trouble = {
    what: string
    user: string
    on?: () => MonitorOptions['on']
    begin: () => unknown
    end: () => unknown
  }
  const troubles: Trouble[] = [
    {
      what: 'the mail server is stopped',
      user: 'unseen',
      on: () => mailscout.parts.customers.stopped,
      begin: () => mailscout.parts.customers.stopped.stop(),
      end: () => mailscout.parts.customers.stopped.start(),
    },
    {
      what: 'the mail server refuses',
      user: 'unloved',
      begin: () => lab.customer.refuse('550 5.2.1 The mailbox is closed', 'unloved'),
      end: () => lab.customer.accept('unloved'),
    },
    {
      what: 'mail is accepted and discarded',
      user: 'unheeded',
      begin: () => lab.customer.discard('unheeded'),
      end: () => lab.customer.accept('unheeded'),
    },
  ]
  for (const { what, user, on, begin, end } of troubles)
    test(`${what}: one SMS, and one as it is over`, async () => {
      const host = on?.()
      const watched = await mailscout.watch(user, host === undefined ? {} : { on: host })
      await watched.awaitUp()
      const { detection_bound_s } = await watched.monitor()
      await begin()
      const [first] = await watched.awaitSms(1, detection_bound_s * 1000 + givenUpMs)
      assert.match(first?.text ?? '', new RegExp(`^(MAYBE )?DOWN ${user}[: ]`))
      await never('a second SMS', () => watched.sms().length > 1, 30_000)
      await end()
      const texts = (await watched.awaitSms(2, 120_000)).map(({ text }) => text)
      assert.match(texts[1] ?? '', new RegExp(`^UP ${user} `))
      await mailscout.unwatch(watched)
    })
})
