/** Some locations have been failing for long while others pass (core/monitors/failing-locations.ts). */
import { regionsOf } from '../../../evaluation/failure-domain.ts'
import { isPass } from '../../../evaluation/verdict.ts'
import { findRejections, isRejected } from '../../../loss/rejections.ts'
import type { FailingLocation } from '../../../monitors/failing-locations.ts'
import type { MonitorEvidence } from '../../evidence.ts'
import { byFailure, type FailedTest, failedTests, failureNote, newestFailure } from '../../failed-tests.ts'
import type { Kind } from '../../kind.ts'
import { routeFailing } from './route-failing.ts'

type Facts = { failures: FailedTest[]; is_proven: boolean }

/** Whether another warning already covers this location's failure. */
function isCovered({ probe_id, is_proven }: FailingLocation, evidence: MonitorEvidence): boolean {
  const { tests, blocks, loss, offered, troubled_probes } = evidence
  if (!is_proven && troubled_probes?.includes(probe_id)) return true
  if (blocks.some((block) => block.probe_id === probe_id)) return true
  const test = tests.find((one) => one.probe_id === probe_id)
  if (test === undefined) return false
  if (test.outcome === 'timeout' && loss !== undefined) return true
  if (offered && isRejected(test, offered.target) && findRejections(offered) !== null) return true
  const { mx, address } = test.detail
  const family = address?.includes(':') ? 'ipv6' : 'ipv4'
  return routeFailing
    .observe(evidence)
    .some(({ facts }) => facts.mx === mx?.toLowerCase() && facts.family === family)
}

function describe({ failures, is_proven }: Facts): string {
  const regions = regionsOf(failures).join(', ')
  const doubt = is_proven ? '' : '. No self-check has ruled out that our probe is the cause'
  return (
    `Tests keep failing from ${regions} while other locations pass: ${newestFailure(failures)}. ` +
    `Check the server's firewall, and its DNS records and routes as seen from there${doubt}`
  )
}

export const locationFailing: Kind<Facts> = {
  title: 'Failing from some locations',
  observe(evidence, open = []) {
    if (!evidence.failing_locations) return []
    const { since_ms, lasting } = evidence.failing_locations
    const locations = lasting.filter((location) => open.length > 0 || !isCovered(location, evidence))
    const failures = failedTests(evidence).filter((test) =>
      locations.some(({ probe_id }) => probe_id === test.probe_id),
    )
    if (failures.length === 0) return []
    const is_proven = locations.some((location) => location.is_proven)
    return [{ key: '', urgency: 'normal', since_ms, facts: { failures, is_proven } }]
  },
  // It is not over if the failure has become an outage, or the probe has gone offline.
  isOver: ({ failures }, { tests, mail_arrives }) =>
    mail_arrives &&
    tests.every(
      (test) => isPass(test.outcome) || !failures.some(({ probe_id }) => probe_id === test.probe_id),
    ),
  brief: ({ failures }) => ({
    forms: [`tests fail only from ${regionsOf(failures).join(', ')}`, 'tests fail from some locations'],
    notes: [...failureNote(failures), 'Check firewall, DNS and routes'],
  }),
  describe,
  byLocation: byFailure(describe),
  isSummarized: true,
}
