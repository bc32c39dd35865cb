/** The certificates that a monitor's tests met, and notices of what its newest results warn of. */

import type { Static } from 'typebox'
import { isoTime } from '../../../common/durations.ts'
import { smtpPort } from '../../../common/smtp/mx.ts'
import type { Certificate, Notice } from '../../contract/monitor-warnings.ts'
import {
  certificatesOf,
  expiryNotice,
  type Meeting,
  needsNotice,
  noticeFromMs,
  type SeenCertificate,
  urgencyOf,
} from '../../core/certificates.ts'
import { isPass } from '../../core/judgement/verdict.ts'
import { limitNotice } from '../../core/mailbox-limits.ts'
import type { MonitorRow } from '../../store/monitors/monitors.ts'

type Seen = Pick<MonitorRow, 'target' | 'standing' | 'routes'>

/** By the newest test of each vantage and of each route. */
export function metCertificates({ target, standing, routes }: Seen): SeenCertificate[] {
  const tests = standing.flatMap(({ test, detail, ...vantage }) =>
    test === null || detail === null ? [] : [{ ...vantage, ...test, detail }],
  )
  const overRoutes = routes.flatMap(({ probe_id, region, outcome, detail, tested_ms }) =>
    probe_id === null || region === null || outcome === null || detail === null
      ? []
      : [{ probe_id, region, outcome, detail, started_ms: tested_ms }],
  )
  const port = target.port ?? smtpPort
  return certificatesOf([...tests, ...overRoutes].map((test): Meeting => ({ ...test, port })))
}

export const showCertificate = ({
  probe_id: _,
  region: __,
  refused: ___,
  ...certificate
}: SeenCertificate): Static<typeof Certificate> => ({
  ...certificate,
  valid_from: isoTime(certificate.valid_from),
  valid_until: isoTime(certificate.valid_until),
  problem: certificate.problem ?? null,
})

export const expiryNotices = (
  certificates: readonly SeenCertificate[],
  nowMs: number,
): Static<typeof Notice>[] =>
  certificates
    .filter((certificate) => needsNotice(certificate, nowMs))
    .map((certificate) => ({
      kind: 'certificate_expires',
      urgency: urgencyOf(certificate, nowMs),
      probe_id: certificate.probe_id,
      region: certificate.region,
      since: isoTime(noticeFromMs(certificate)),
      text: expiryNotice(certificate, nowMs),
    }))

/** All vantages look into the same mailbox, so the newest test speaks for them. */
export function limitNotices(standing: MonitorRow['standing']): Static<typeof Notice>[] {
  const [newest] = standing
    .flatMap(({ test, detail, ...vantage }) => (test === null ? [] : [{ ...vantage, ...test, detail }]))
    .filter(({ outcome }) => isPass(outcome) || outcome === 'over_limit')
    .toSorted((a, b) => b.finished_ms - a.finished_ms)
  const findings = newest?.detail?.findings ?? []
  return findings
    .filter(({ level }) => level === 'warn')
    .map((finding) => ({
      kind: 'near_limit',
      urgency: 'normal',
      probe_id: newest?.probe_id ?? '',
      region: newest?.region ?? '',
      since: isoTime(newest?.finished_ms ?? 0),
      text: limitNotice(finding),
    }))
}
