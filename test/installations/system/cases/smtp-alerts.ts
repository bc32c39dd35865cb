/** Alerts by e-mail, through an SMTP account on a real Postfix that is set up while the coordinator runs. */
import assert from 'node:assert/strict'
import { after, before, describe, test } from 'node:test'
import { useLab, useMailscout } from '../lab/current.ts'
import type { Mailscout } from '../lab/mailscout.ts'
import { until } from '../lab/until.ts'

const lab = useLab()

type Contact = { id: string; methods: { id: string }[] }
type Tested = { outcome: string; response: string }

describe('alerts by e-mail', () => {
  let mailscout: Mailscout
  const smtp = () => ({
    host: lab.customer.host.address,
    tls: 'none',
    from: `alerts@${lab.customer.domain}`,
  })
  const contactAt = (user: string) =>
    mailscout.api.post<Contact>('/v1/contacts', {
      customer_id: mailscout.parts.customerId,
      name: user,
      methods: [{ kind: 'email', address: `${user}@${lab.customer.domain}` }],
    })
  const tryOut = ({ id, methods }: Contact) =>
    mailscout.api.post<Tested>('/v1/test-messages', { contact_id: id, method_id: methods[0]?.id })
  before(async () => {
    mailscout = await useMailscout()
    await mailscout.api.patch('/v1/settings', { smtp: smtp() })
  })
  after(() => mailscout.api.patch('/v1/settings', { smtp: null }))

  test("a test shows the server's response", async () => {
    lab.customer.addUser('tested')
    const contact = await contactAt('tested')
    assert.match((await tryOut(contact)).response, /^250 2\.0\.0 Ok: queued as/)
    const refused = await tryOut(await contactAt('nobody-here'))
    assert.deepEqual([refused.outcome, /550 5\.1\.1/.test(refused.response)], ['refused', true])

    // The coordinator does not know the lab's certificate authority.
    await mailscout.api.patch('/v1/settings', { smtp: { ...smtp(), tls: 'starttls', port: 25 } })
    const untrusted = await tryOut(contact)
    await mailscout.api.patch('/v1/settings', { smtp: smtp() })
    assert.deepEqual([untrusted.outcome, /certificate/i.test(untrusted.response)], ['unavailable', true])
  })

  test('the alert and the recovery arrive in one thread', async () => {
    lab.customer.addUser('oncall')
    const watched = await mailscout.watch('mailed')
    const { id: policyId } = await mailscout.api.post<{ id: string }>('/v1/escalation-policies', {
      customer_id: mailscout.parts.customerId,
      name: 'By e-mail',
      steps: [{ after_s: 0, contact_ids: [(await contactAt('oncall')).id] }],
    })
    await mailscout.api.patch(`/v1/monitors/${watched.id}`, { escalation_policy_id: policyId })
    await watched.awaitUp()
    const mail = (word: string) =>
      until(
        `the ${word} message`,
        () => lab.customer.mails('oncall').find((text) => text.includes(`Subject: ${word}: `)),
        {
          withinMs: 150_000,
        },
      )
    lab.customer.refuse('550 5.2.1 The mailbox is closed', 'mailed')
    const down = (await mail('DOWN')).replaceAll(/=\r?\n/g, '')
    lab.customer.accept('mailed')
    const up = await mail('UP')
    for (const part of [/The mailbox is closed/, /^Failing from: \w+, \w+/m, /^Acknowledge: http.+\/a\//m])
      assert.match(down, part)
    assert.match(down, /^Auto-Submitted: auto-generated/m)
    const threadOf = (text: string) => /^References:\s+(\S+)/m.exec(text)?.[1]
    assert.ok(threadOf(down) !== undefined && threadOf(down) === threadOf(up))
    await mailscout.unwatch(watched)
  })
})
