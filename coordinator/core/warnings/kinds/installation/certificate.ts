/** With an offline root key, the operator signs the certificates, so nothing renews them by itself. */
import { calendarDay, dayMs } from '../../../../../common/durations.ts'
import type { InstallationEvidence } from '../../evidence.ts'
import { fault } from '../../fault.ts'

/** Probes' certificates are valid for only two weeks. */
const noticeMs = { coordinator: 14 * dayMs, probe: 3 * dayMs }

export const certificateExpiring = fault<InstallationEvidence>({
  title: 'Certificate expires',
  advice:
    'Sign a new one with the offline root key. A coordinator reads keys/coordinator.crt as it starts, and ' +
    "the probes' certificates from the table probe_certificates.",
  find: ({ offline_certificates = [], now_ms }) =>
    offline_certificates
      .filter(({ probe, until_ms }) => until_ms < now_ms + noticeMs[probe ? 'probe' : 'coordinator'])
      .map(({ probe, until_ms }) => {
        const end = `It ${until_ms > now_ms ? 'expires' : 'expired'} on ${calendarDay(until_ms)}`
        return {
          key: probe?.id ?? '',
          name: `Certificate of ${probe ? probe.name : 'the coordinator'}`,
          text: `${end}.`,
          brief: { forms: [end], notes: ['Sign a new one with the offline root key'] },
        }
      }),
})
