/** What the dashboard, discovery and imports add to a new service check. The API's defaults are stricter. */
import { isService, type Kind } from '../../../common/monitor-types/kinds.ts'

export type RestartTolerance = { mode?: 'seed'; retest_wait_s?: number }

/**
 * The re-test comes after a restart of a minute, with time to spare for the start. Only Retry first waits for
 * it. With tests every minute and two timeouts, an outage is still confirmed within 155 s.
 */
export const restartTolerance = (kind: Kind): RestartTolerance =>
  isService(kind) ? { mode: 'seed', retest_wait_s: 75 } : {}
