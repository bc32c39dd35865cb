/** What the probe link works with, and the session of a probe. */

import type { WebSocket } from 'ws'
import type { Capabilities } from '../../common/wire/capabilities.ts'
import type { CoordinatorFrame } from '../../common/wire/frames.ts'
import type { DatabaseContext } from '../flow/context.ts'
import type { MonitorTokens } from '../flow/monitors/access-tokens.ts'
import type { ReadSecretKeys } from '../keys/secret-keys.ts'
import type { CoordinatorKeys } from '../keys/signing-keys.ts'
import type { LinkedProbe } from '../store/fleet/probe-link.ts'

export type HubContext = DatabaseContext & {
  keys: CoordinatorKeys
  secretKeys: ReadSecretKeys
}

/** With what a running hub counts for the metrics, and the access tokens that it holds. */
export type LinkContext = HubContext & { counts: { setAside: number }; tokens: Pick<MonitorTokens, 'of'> }

/** Its signed pages are deflated: those of a million monitors would take 2 GB. */
export type Bucket = { size: number; mark: string | null; pages: [hash: string, page: Buffer][] }

export type Session = {
  id: string
  probe: LinkedProbe
  /** Of its program. */
  version: string
  /** Those that both sides understand. */
  capabilities: Capabilities
  socket: Pick<WebSocket, 'close'> & { sendFrame(frame: CoordinatorFrame): void }
  /** Of the last manifest. The probe asks for the pages that it lacks. */
  shelves: readonly Bucket[]
  /** The version of the manifest last sent. */
  manifestVersion: number
  /** Jobs sent of late, with their expiry, so that none is sent twice before the probe answers. */
  jobsSent?: Map<string, number>
  /** Where more jobs wait than are sent at once: how many the probe must take before the next follow. */
  takenUntilMore: number
  /** In a backlog of jobs: when, on the monotonic clock, each customer's first ones are looked up again. */
  nextFairReadMs?: number
  /** The deliverability reports that wait to be stored. */
  checkReports?: { waiting: number }
  /** Of the timer for the next job that waits for its turn. */
  cancelNextTurn?: () => void
}
