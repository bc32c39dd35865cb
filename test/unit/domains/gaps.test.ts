/** A domain is green only if what receivers expect was checked, and works. */
import { expect, test } from 'vitest'
import { checkNames } from '../../../common/deliverability/checks.ts'
import { gapsOf } from '../../../common/deliverability/gaps.ts'
import { expectedChecks } from '../../../coordinator/core/domains/not-checked.ts'
import { domainMark } from '../../../coordinator/web/text/domains.ts'
import { withDeliverability } from '../../../probe/cli/output.ts'

test.each<[Record<string, string>, string, string]>([
  [{}, 'good', 'No problems'],
  [
    { dnssec: 'advice', dane: 'advice', mta_sts: 'advice', dkim: 'advice', blocklist: 'never' },
    'good',
    'No problems',
  ],
  [{ dmarc: 'advice', message_dmarc: 'advice', message_dkim: 'advice' }, 'warn', 'No working DKIM or DMARC'],
  [{ message_spf: 'unknown', message_dkim: 'never' }, 'idle', '2 not checked'],
  [{ dmarc: 'advice', blocklist: 'unknown' }, 'warn', 'No working DMARC · 1 not checked'],
])('%j is %s: %s', (statuses, tone, word) => {
  const all = checkNames.map((check) => ({ check, status: statuses[check] ?? 'good' }))
  const gaps = gapsOf(
    all.filter(({ status }) => status !== 'never'),
    expectedChecks,
  )
  expect(domainMark({ status: 'good', checked_at: '2026-11-23T10:00:00Z', ...gaps })).toMatchObject({
    tone,
    word,
  })
})

test('"mailscout check" names the gaps in its first line, and keeps its status', () => {
  const results = [
    { check: 'dmarc', subject: '', status: 'absent', code: 'dmarc_missing', detail: '' } as const,
  ]
  const report = withDeliverability(
    { status: 'OK', summary: 'acme.example:', services: [], notes: [] },
    { domain_id: '', results, records: [] },
  )
  expect(report).toMatchObject({
    status: 'OK',
    summary: 'acme.example: No working DMARC. 1 not checked: DKIM key (no selector given).',
  })
})
