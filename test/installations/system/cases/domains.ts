/** Domains with what discovery recommends and no password, tested from three locations with port 25. */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { Incident, Monitor } from '../lab/api.ts'
import { useLab, useMailscout } from '../lab/current.ts'
import { until } from '../lab/until.ts'

type Discovery = { id: string; state: string; proposals: { recommended: boolean; monitor: object }[] }

const phone = '+61400030001'
const patiently = { withinMs: 6 * 60_000, everyMs: 2000 }

test('a domain that vanishes or loses its MX is DOWN, and one that moves is followed', async () => {
  const lab = useLab()
  const [first, second] = [await lab.addCustomer('first'), await lab.addCustomer('second')]
  const at = (server: typeof first, domain: string) => ({
    domain,
    exchanger: server.hostname,
    host: server.host,
  })
  const domains = ['gone.test', 'lost.test', 'moved.test']
  await lab.dns.add(at(second, 'gone.test'), at(second, 'lost.test'), at(first, 'moved.test'))
  // An address for lost.test, at which a mail server answers.
  await lab.dns.add({ domain: 'other.test', exchanger: 'lost.test', host: second.host })
  const { api } = await useMailscout()
  const recommended = async (subject: string) => {
    const { id } = await api.post<Discovery>('/v1/discoveries', { subject })
    const { proposals } = await until(
      `the discovery of ${subject}`,
      () => api.get<Discovery>(`/v1/discoveries/${id}`).then((one) => one.state === 'done' && one),
      patiently,
    )
    return proposals.flatMap((one) => (one.recommended ? { ...one.monitor, external_id: subject } : []))
  }
  await api.post('/v1/customers/onboard', {
    external_id: 'acme',
    name: 'Acme',
    service_level: 'lab',
    contacts: [{ external_id: 'admin', name: 'Admin', methods: [{ kind: 'sms', address: phone }] }],
    monitors: (await Promise.all(domains.map(recommended))).flat(),
  })
  const decisionsAre = (expected: string) =>
    until(
      `the monitors to be ${expected}`,
      async () => {
        const monitors = await api.all<Monitor>('/v1/monitors')
        const sorted = monitors.toSorted((a, b) => a.name.localeCompare(b.name))
        return sorted.map(({ decision }) => decision).join() === expected
      },
      patiently,
    )
  await decisionsAre('up,up,up')
  assert.deepEqual((await api.all<{ name: string }>('/v1/domains')).map(({ name }) => name).sort(), domains)

  await lab.dns.remove(...domains)
  await lab.dns.add(at(second, 'moved.test'))
  await first.stop()
  await decisionsAre('down,down,up')
  const incidents = await api.all<Incident>('/v1/incidents')
  assert.deepEqual(
    incidents.map(({ cause }) => cause.text),
    Array(2).fill('no mail server found in DNS'),
  )
  await until('the alert', () => lab.sms.received(phone).find(({ text }) => /^DOWN/.test(text)), patiently)
})
