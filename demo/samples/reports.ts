/** A month of made-up DMARC reports, in which an invoicing service has begun to fail. */
import { dayMs } from '../../common/durations.ts'
import { type DmarcRow, passes, sumOf } from '../../coordinator/features/aggregate-reports/core/report.ts'
import type { Arrival, Item } from '../../coordinator/features/aggregate-reports/flow/take.ts'
import { demoDomains } from '../setup.ts'

const domain = demoDomains.reported
const days = 30
const failingDays = 3
const organizations = ['mailbox', 'webmail'].map((name) => `${name}.sample-data.example`)

/** By address, for the demo's name server. */
export const senderNames = {
  '192.0.2.25': `mx.${domain}`,
  '198.51.100.7': 'out.sample-invoicing.example',
  '203.0.113.9': 'relay.sample-university.example',
}

function rowsOf(daysAgo: number): DmarcRow[] {
  const weekday = 1 + Math.sin(daysAgo) / 3
  const row = (address: string, usual: number, results: Partial<DmarcRow>): DmarcRow => ({
    address,
    messages: Math.round(usual * weekday),
    blocked: 0,
    spf: 'failed',
    spf_domain: domain,
    dkim: 'aligned',
    dkim_domain: domain,
    selector: 's1',
    forwarded: false,
    ...results,
  })
  const invoices = { spf: 'passed', spf_domain: 'sample-invoicing.example', selector: 'invoices' } as const
  return [
    row('192.0.2.25', 240, { spf: 'aligned' }),
    row('198.51.100.7', 40, { ...invoices, dkim: daysAgo <= failingDays ? 'failed' : 'aligned' }),
    row('203.0.113.9', 3, { forwarded: true }),
    row('203.0.113.66', 9, { dkim: 'none', dkim_domain: '', selector: '' }),
  ].map((one) => (passes(one) ? one : { ...one, blocked: one.messages }))
}

/** As if each had arrived by mail on the following day, signed by its organization. */
export function sampleReports(nowMs: number): Item<Arrival>[] {
  const todayMs = nowMs - (nowMs % dayMs)
  const reportOf = (organization: string, daysAgo: number): Item<Arrival> => {
    const begin_ms = todayMs - daysAgo * dayMs
    const name = `${organization}!${domain}!${begin_ms}`
    const rows = rowsOf(daysAgo)
    const signer = `dmarc@${organization}`
    return {
      file: { name, bytes: Buffer.alloc(0), received_ms: begin_ms + dayMs },
      name,
      message: null,
      signer,
      is_undecided: false,
      report: {
        kind: 'dmarc',
        rows,
        domain,
        reporter: signer,
        organization,
        report_id: name,
        begin_ms,
        end_ms: begin_ms + dayMs - 1000,
        policy: 'quarantine',
        records: rows.length,
        skipped_records: 0,
        total: sumOf(rows, ({ messages }) => messages),
        passed: sumOf(rows.filter(passes), ({ messages }) => messages),
      },
    }
  }
  return organizations.flatMap((one) => Array.from({ length: days }, (_, at) => reportOf(one, days - at)))
}
