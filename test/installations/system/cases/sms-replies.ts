/** An alert through a real Kannel: its delivery receipt comes back, and a reply acknowledges and is answered. */
import assert from 'node:assert/strict'
import { join } from 'node:path'
import { test } from 'node:test'
import { useLab, useMailscout } from '../lab/current.ts'
import { Kannel, kannelLogin } from '../lab/kannel.ts'
import { until } from '../lab/until.ts'

const lab = useLab()
const soon = { withinMs: 20_000 }

type Notification = { incident_id: string; address: string; delivery: string | null }

test('Kannel reports the delivery of an alert, and forwards the reply', async (context) => {
  const mailscout = await useMailscout()
  const { api, coordinator } = mailscout
  const restart = async (changes?: Record<string, string>) => {
    await coordinator.stop()
    coordinator.start(changes)
    await coordinator.awaitLog(/coordinator ready/)
    for (const region of ['eu', 'us', 'ap'] as const) await mailscout.awaitConnected(region)
  }
  const host = lab.network.addHost({ name: 'replies' })
  const kannel = new Kannel(lab.programs, host, join(lab.directory, 'kannel-replies'), 'fake')
  await mailscout.unwatchAll()
  context.after(async () => {
    await mailscout.unwatchAll()
    await Promise.all([kannel.stop(), kannel.centre.kill(), restart()])
  })
  await restart({
    PUBLIC_URL: `http://${lab.host('coordinator').address}:8080`,
    MAILSCOUT_SMS_GATEWAYS: JSON.stringify([{ kind: 'kannel', ...kannelLogin, url: kannel.url }]),
  })
  const [gateway] = (await api.get<{ data: { reply_url: string }[] }>('/v1/sms-gateways')).data
  await kannel.start(gateway?.reply_url)
  await kannel.linkUp()

  const watched = await mailscout.watch('answered', { settings: { retest_wait_s: 1, hard_confirm_s: 2 } })
  await watched.awaitUp()
  await lab.customer.refuse('550 5.2.1 The mailbox is closed', 'answered')
  const [phone = ''] = watched.phones
  const alert = await until(
    'the alert',
    () => kannel.received().find((sms) => sms.includes(`${phone} text DOWN`)),
    { withinMs: 90_000 },
  )
  const notification = await until(
    'the receipt',
    async () => {
      const notifications = await api.list<Notification>('/v1/pages?limit=100')
      return notifications.find(({ address, delivery }) => address === phone && delivery === 'delivered')
    },
    soon,
  )

  kannel.sendFromPhone(phone, `${/Ack Code \w{4}/.exec(alert)?.[0]}`)
  const read = () => api.get<{ acknowledged_by: string | null }>(`/v1/incidents/${notification.incident_id}`)
  assert.equal(
    await until('the acknowledgement', async () => (await read()).acknowledged_by ?? false, soon),
    'answered 1',
  )

  const toPhone = () => kannel.received().filter((sms) => sms.includes(phone))
  await until('the answer', () => toPhone().some((sms) => sms.includes('text ACKNOWLEDGED')), soon)
  // Kannel sends in order, so an answer of its own would come before this.
  await api.post('/v1/sms-tests', {})
  await until('the test SMS', () => kannel.received().some((sms) => sms.includes('text TEST')), soon)
  assert.equal(toPhone().length, 2)
  await lab.customer.accept('answered')
})
