import { type DisplayStatus, statuses } from '../../../../coordinator/core/monitors/display-status.ts'
import { standingMark } from '../../../../coordinator/web/text/verdicts.ts'
import { statusTable } from './table.ts'

const meanings: Record<DisplayStatus, string> = {
  down: 'An outage is confirmed, and an alert goes out.',
  unconfirmed: `No probe can test the monitor, its failures lack a quorum, or its evaluation keeps failing.
    The operator is alerted, and [later the customer](../alerts/timing.md#unconfirmed-outages).`,
  suspected: 'A test has failed and the failure is being confirmed, or the server defers the tests.',
  partial: `Some locations fail and others pass. After an hour, you get a
    [warning](warnings.md#location_failing).`,
  slow: 'Tests pass, but a quorum of locations exceeds the latency threshold.',
  maintenance:
    'A [maintenance window](../alerts/maintenance.md) covers the monitor. Tests run, but alerts wait.',
  pending: `No test has passed yet, so the monitor
    [cannot alert](../operation/troubleshooting.md#a-monitor-stays-pending).`,
  paused: 'Somebody has [paused](../start/dashboard.md#pause-a-monitor) the monitor. No tests run.',
  up: 'Tests pass.',
}

export const render = (): string => statusTable(statuses, (status) => [standingMark(status).word], meanings)
