import { type ProbeStatus, probeStatuses } from '../../../../coordinator/core/fleet/probe-status.ts'
import { healthMarks } from '../../../../coordinator/web/views/locations/text.ts'
import { statusTable } from './table.ts'

const meanings: Record<ProbeStatus, string> = {
  offline: `There was no contact for 45 seconds, or the built-in probe has stopped. A probe that still runs
    delivers its results later.`,
  faulty: `The probe is connected, but [something fails](../operation/probes.md#when-a-probe-fails): one of
    its checks, its disk, inbox or relay, or the tests of many domains that pass elsewhere.`,
  degraded: `The probe works, with a drawback. For example, its clock is over a second off, its results are
    piling up, or it is on a blocklist or at its relay cap.`,
  pending: `The probe has not enrolled and connected yet, or **Re-enroll** has revoked its key. Once it has
enrolled, it has 5 minutes to connect.`,
  drained: 'You have taken the probe [out of service](../operation/probes.md#service-a-probe).',
  healthy: 'The probe is connected, and has no known problem.',
  retired: 'The probe is [retired](../operation/probes.md#retire-a-probe), and can never reconnect.',
}

export const render = (): string =>
  statusTable(probeStatuses, (status) => [healthMarks[status].word], meanings)
