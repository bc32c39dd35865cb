/** A provider's customers with their domains, written as the engine and the probes would leave them. */
import type { CheckName } from '../../../common/deliverability/checks.ts'
import { summaryOf } from '../../../coordinator/core/domains/status.ts'
import type { Tally } from '../../../coordinator/core/domains/tally.ts'
import type { Sql } from '../../../coordinator/store/db/connection.ts'
import type { Json, TestApi } from '../coordinator/api.ts'

/** A customer with a contact and two monitors of one domain, both up. */
export async function addHosted(api: TestApi, name: string, domain: string): Promise<Json> {
  const { body } = await api.operator('POST', '/v1/customers/onboard', {
    external_id: `C-${domain.split('.')[0]}`,
    name,
    service_level: 'standard',
    contacts: [
      { external_id: 'admin', name: 'Postmaster', methods: [{ kind: 'email', address: `it@${domain}` }] },
    ],
    monitors: ['scout', 'sales'].map((box) => ({
      external_id: box,
      name: `${name} ${box}`,
      kind: 'roundtrip',
      target: { address: `${box}@${domain}` },
    })),
  })
  if (body.customer === undefined) throw new Error(JSON.stringify(body))
  await api.admin`update monitor_states set decision = 'up' where customer_id = ${body.customer.id}`
  return body
}

/** A check passes, is `absent`, or has the confirmed problem with this code. */
export type Seen = Partial<Record<CheckName, string>>

const healthy: Seen = { mx: 'good', spf: 'good', dkim: 'good', dmarc: 'good' }
const returned: Seen = { message_spf: 'good', message_dkim: 'good', message_dmarc: 'good' }

export async function setChecks(sql: Sql, domain: string, seen: Seen = {}): Promise<void> {
  const columns = (all: Seen, isOfMessage: boolean) => {
    const own = Object.entries(all).filter(([check]) => check.startsWith('message_') === isOfMessage)
    const tallies = own.map(([check, result]) => tallyOf(check as CheckName, result))
    return sql`tallies = ${sql.json(tallies as never)}, summary = ${sql.json(summaryOf(tallies))}`
  }
  await sql`update domains set ${columns({ ...healthy, ...seen }, false)}, checked_at = now() where name = ${domain}`
  await sql`
    update domain_monitors set ${columns({ ...returned, ...seen }, true)}
    where domain_id in (select id from domains where name = ${domain})`
}

function tallyOf(check: CheckName, result: string): Tally {
  const nowMs = Date.now()
  const isProblem = result !== 'good' && result !== 'absent'
  const seen = {
    probe_id: '01a10b30-11b9-7c52-8e07-3c9a41d6f2b8',
    region: 'eu',
    ...(isProblem ? { status: 'bad' as const, code: result } : { status: result }),
    detail: isProblem ? 'It does not pass.' : result === 'good' ? 'It passes.' : 'There is no record.',
    at_ms: nowMs,
    since_ms: nowMs,
    count: 1,
  }
  const problem = isProblem ? { since_ms: nowMs, seen } : null
  return { check, subject: '', observations: [seen], was_set_up: result !== 'absent', problem } as Tally
}
