import { expect, test } from 'vitest'
import { builtInProbeId } from '../../../coordinator/core/operations/built-in.ts'
import { auditHref } from '../../../coordinator/web/text/audit-log.ts'
import { consequenceText } from '../../../coordinator/web/text/deletion.ts'
import { retirementText } from '../../../coordinator/web/text/probe-health.ts'

test('a consequence has its number and names, and a loss of tests stands out', () => {
  expect(consequenceText({ effect: 'untested_monitors', count: 1200, names: ['A', 'B'] })).toEqual({
    sentence: '1,200 monitors will not be tested, because no other probe can do so.',
    names: 'A, B and 1,198 more',
    isLoss: true,
  })
  expect(consequenceText({ effect: 'deleted_policies', count: 2, names: [] })).toEqual({
    sentence: '2 escalation policies will be deleted.',
    names: '',
    isLoss: false,
  })
})

test('retiring recommends another host only where the page has that button', () => {
  expect(retirementText({ id: 'a', state: 'lost' })).toContain('Replace host')
  expect(retirementText({ id: 'a', state: 'pending' })).not.toContain('Replace host')
  expect(retirementText({ id: builtInProbeId, state: 'connected' })).not.toContain('Replace host')
})

test.each([
  ['import', '#/import/1'],
  ['report_domain', '#/dmarc/1'],
  ['domain', '#/domains/1?tab=dns'],
  ['escalation_policy', '#/escalation-policies/1'],
  ['server_window', '#/server-windows'],
  ['aggregate_reports', null],
  ['something_new', null],
])('the audit log links %s only to a page that exists', (kind, href) => {
  expect(auditHref({ object: `${kind} 1`, action: `${kind}.create`, detail: {} })).toBe(href)
  expect(auditHref({ object: `${kind} 1`, action: `${kind}.delete`, detail: {} })).toBeNull()
})
