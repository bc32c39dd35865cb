/**
 * A billing system onboards 1,000 customers with a contact and three monitors each, and then syncs them all
 * again. It sends four requests at a time with one key, and waits when it is rate-limited.
 */
import assert from 'node:assert/strict'
import { setTimeout as pause } from 'node:timers/promises'
import type { Onboarded } from '../../../coordinator/features/configuration/contract/onboarding.ts'
import { dnsServer } from '../../support/servers/dns-server.ts'
import { type Coordinator, startCoordinator } from './coordinator.ts'
import { againstGoal, type Row } from './report.ts'
import { sized } from './size.ts'

const customers = sized(1000, 4)
const atOnce = 4

const requestOf = (place: number) => ({
  external_id: `C-${place}`,
  name: `Customer ${place}`,
  service_level: 'standard',
  labels: { server: `mx${place % 20}` },
  contacts: [{ external_id: 'admin', name: 'Admin', methods: [{ kind: 'sms', address: '+61412345678' }] }],
  monitors: [
    { external_id: 'mail', name: 'Mail', kind: 'roundtrip', target: { address: `scout@c${place}.example` } },
    { external_id: 'smtp', name: 'SMTP', kind: 'smtp', target: { host: `mx.c${place}.example` } },
    {
      external_id: 'imap',
      name: 'IMAP',
      kind: 'imap',
      target: { host: `imap.c${place}.example`, auth: { user: 'scout', password: `password ${place}` } },
    },
  ],
})

async function onboard({ port, key }: Coordinator, place: number): Promise<Onboarded> {
  for (;;) {
    const response = await fetch(`http://127.0.0.1:${port}/v1/customers/onboard`, {
      method: 'POST',
      headers: { authorization: `Bearer ${key}`, 'content-type': 'application/json' },
      body: JSON.stringify(requestOf(place)),
    })
    const text = await response.text()
    if (response.ok) return JSON.parse(text)
    assert.equal(response.status, 429, text)
    await pause(1000 * Number(response.headers.get('retry-after')))
  }
}

export async function benchOnboarding(): Promise<Row[]> {
  const dns = await dnsServer({})
  const settings = { MAILSCOUT_DNS: dns.address, MAILSCOUT_RETURN_DOMAINS: 'probe.example' }
  const coordinator = await startCoordinator(settings)
  const sync = async (row: string, changes: number): Promise<Row> => {
    const places = Array.from({ length: customers }, (_, place) => place).values()
    const startedMs = performance.now()
    const work = async () => {
      for (const place of places) {
        const answer = await onboard(coordinator, place)
        assert.equal(answer.changes.length, changes)
        assert.ok(answer.monitors[0]?.responder_command)
      }
    }
    await Promise.all(Array.from({ length: atOnce }, work))
    return againstGoal(row, (performance.now() - startedMs) / 1000, 60, 's', 'for 1,000 customers')
  }
  try {
    return [await sync('onboarding', 6), await sync('onboarding, repeated', 0)]
  } finally {
    await coordinator.stop()
    dns.close()
  }
}
