import type { WebSocket } from 'ws'
import type { CoordinatorFrame } from '../../common/wire/frames.ts'
import type { Peer } from '../../common/wire/peers.ts'
import type { DatabaseContext } from '../flow/context.ts'
import type { MonitorTokens } from '../flow/monitors/access-tokens.ts'
import type { ReadSecretKeys } from '../settings/keys/secret-keys.ts'
import type { CoordinatorKeys } from '../settings/keys/signing-keys.ts'
import type { LinkedProbe } from '../store/fleet/probe-link.ts'

export type HubContext = DatabaseContext & {
  keys: CoordinatorKeys
  secretKeys: ReadSecretKeys
}

/** Adds a running hub's counters for the metrics, and its cache of access tokens. */
export type LinkContext = HubContext & { counts: { setAside: number }; tokens: Pick<MonitorTokens, 'of'> }

/** The signed chunks (`pages`) are deflated, because those of a million monitors would take 2 GB. */
export type Bucket = { size: number; mark: string | null; chunks: [hash: string, page: Buffer][] }

export type Session = {
  id: string
  probe: LinkedProbe
  socket: Pick<WebSocket, 'close'> & { sendFrame(frame: CoordinatorFrame): void }
  /** The buckets of the last manifest. The probe requests the chunks that it lacks. */
  buckets: readonly Bucket[]
  manifestVersion: number
  /** Those of the last manifest. */
  peers?: readonly Peer[]
  /** The central mail setting that it last reported. */
  mailSettingId?: string
  /** Sent jobs with their expiry, until it is stored that the probe has accepted them. */
  jobsSent?: Map<string, number>
  /** Jobs that the probe has accepted, until that is stored. */
  jobsTaken?: string[]
  nextJobRun?: Promise<void> | undefined
  /** More jobs may be waiting than are sent at once: how many the probe must accept before the next look. */
  takenUntilMore: number
  /** During a backlog of jobs: the monotonic time of the next query for each customer's first jobs. */
  nextFairReadMs?: number
  /** How many more first tests may be sent until this monotonic time. */
  pace?: { untilMs: number; left: number }
  cancelNextTurn?: () => void
}
