/**
 * Evidence of a probe's health in mailbox checks: mail delivery for sending, and the mailbox's port at other
 * mail systems for reading.
 */

import { afterAll, beforeAll, expect, test } from 'vitest'
import { dayMs } from '../../../common/durations.ts'
import type { TargetOf } from '../../../common/wire/assignment.ts'
import type { ResultDetail } from '../../../common/wire/results.ts'
import { lockMonitor } from '../../../coordinator/store/evaluation/evaluation.ts'
import { freshDatabase, type TestDatabase } from '../../support/database/database.ts'
import { loadEvidenceOf } from '../../support/evaluation/load-evidence.ts'
import { decidingStep } from '../../support/evaluation/steps.ts'
import {
  type KnownProbe,
  newId,
  type ResultSpec,
  WatchedMonitor,
} from '../../support/samples/watched-monitor.ts'

let own: TestDatabase
beforeAll(async () => {
  own = await freshDatabase()
})
afterAll(() => own?.drop())

const targetAt = (domain: string): TargetOf<'mailbox'> => ({
  address: `scout@${domain}`,
  mailbox: {
    protocol: 'imap',
    host: `imap.${domain}`,
    port: 993,
    tls: 'implicit',
    auth: { user: 'scout', secret: newId() },
  },
})
const monitorOf = (domain: string, probes?: KnownProbe[]) =>
  WatchedMonitor.create(own, {
    regions: ['eu'],
    settings: { kind: 'mailbox', target: targetAt(domain) },
    ...(probes && { probes }),
  })

/** The step that decides about the newest test. */
async function healthIn(monitor: WatchedMonitor) {
  const claimed = await lockMonitor(monitor.sql, monitor.customerId, monitor.id)
  if (claimed === null) throw new Error('the monitor is not there')
  return decidingStep((await loadEvidenceOf(monitor.sql, claimed)).locations[0]?.tests[0]?.steps)
}

test('a failure to reach the mailbox is compared with that port elsewhere, and a failure to send with mail delivery', async () => {
  const monitor = await monitorOf('customer.example')
  const other = await monitorOf('other.example', [monitor.probe('eu')])
  const failed = (agoS: number, detail: ResultDetail): ResultSpec => ({
    outcome: 'unreachable',
    agoS,
    tookS: 5,
    cause: 'retest',
    attempt: 2,
    detail: { stage: 'connect', ...detail },
  })
  const inMailbox = { port: 993, mx: 'imap.customer.example' }
  await monitor.report('eu', [failed(600, inMailbox)])
  await other.report('eu', [failed(590, { port: 993, mx: 'imap.other.example' })])
  expect(await healthIn(monitor)).toBe('port works pass_elsewhere (broken if alone)')

  await monitor.report('eu', [failed(500, { mx: 'mx.customer.example' })], {
    controls: [monitor.selfCheck(498)],
  })
  expect(await healthIn(monitor)).toBe('port_25 works reference')

  await monitor.report('eu', [failed(400, inMailbox)])
  const found: ResultSpec = {
    outcome: 'ok',
    agoS: 390,
    cause: 'open',
    detail: { port: 993 },
    reached: ['ehlo'],
  }
  await other.report('eu', [found], { controls: [] })
  expect(await healthIn(monitor)).toBe('port works pass_elsewhere')
  // The probe has received no reply from that domain.
  const proofs = await monitor.sql`select domain from probe_proofs where not control`
  expect(proofs).toEqual([])
})

test.each([
  ['has expired says enough', -1, 'R11', 60, true],
  ['has not expired needs a proof that others are well', 1, 'R11', 60, false],
  ['has expired by a clock that is ahead needs one too', 1 / 1440, 'R11', -200, false],
  ['has expired and is self-signed needs one too', -1, 'mail.customer.example', 60, false],
])('a refused certificate that %s', async (_, daysLeft, issuer, agoS, proved) => {
  const monitor = await monitorOf('customer.example')
  const certificate = {
    subject: 'mail.customer.example',
    issuer,
    problem: 'is refused',
    valid_from: 0,
    valid_until: Date.now() + daysLeft * dayMs,
  }
  const detail = { port: 993, mx: 'imap.customer.example', stage: 'tls', certificate }
  await monitor.report('eu', [{ outcome: 'tls', agoS, tookS: 1, cause: 'retest', attempt: 2, detail }], {
    controls: [{ ...monitor.selfCheck(agoS - 2), reached: ['lookup', 'ehlo'] }],
  })
  expect(await healthIn(monitor)).toBe(proved ? 'tls works answer' : 'tls unknown none')
})
