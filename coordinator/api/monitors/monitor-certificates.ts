/** The certificates that a monitor's latest tests saw. */

import type { Static } from 'typebox'
import { isoTime } from '../../../common/durations.ts'
import type { Certificate } from '../../contract/monitors/monitor-warnings.ts'
import { certificatesSeen } from '../../core/monitors/certificates.ts'
import type { MonitorRow } from '../../store/monitors/monitor-rows.ts'

export function showCertificates({
  target,
  latest,
  routes,
}: Pick<MonitorRow, 'target' | 'latest' | 'routes'>): Static<typeof Certificate>[] {
  const tests = latest.flatMap(({ test, detail, ...location }) =>
    test === null || detail === null ? [] : [{ ...location, ...test, detail }],
  )
  return certificatesSeen({ tests, routes }, target).map(
    ({ probe_id: _, region: __, refused: ___, ...certificate }) => ({
      ...certificate,
      valid_from: isoTime(certificate.valid_from),
      valid_until: isoTime(certificate.valid_until),
      problem: certificate.problem ?? null,
    }),
  )
}
