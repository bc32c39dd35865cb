/** What a side feature adds to the coordinator. Each declares it in the `feature.ts` of its folder. */
import type { ApiContext, ApiServer, RouteContext } from '../api/context.ts'
import type { HeavyWork } from '../flow/heavy-work.ts'
import type { SetupFacts } from '../flow/monitors/installation.ts'
import type { ChannelContext } from '../flow/notifications/read-destination.ts'
import type { Job } from '../flow/queues/jobs.ts'
import type { Queue } from '../flow/queues/queue.ts'
import type { InstallationSettings } from '../settings/installation-settings.ts'
import type { ExpiredRows } from '../store/db/housekeeping.ts'

export type WorkContext = ChannelContext & {
  settings: InstallationSettings
  setup: SetupFacts
  heavyWork: HeavyWork
  /** Interrupts long conversations with other servers. */
  signal: AbortSignal
}

export type Feature = {
  /** Registered under /v1. */
  routes?: readonly ((app: ApiServer, context: ApiContext) => void)[]
  /** The same for modules with a `heavy` route, which the worker processes register too. */
  heavyRoutes?: readonly ((app: ApiServer, context: RouteContext) => void)[]
  /** Answers requests before any other hook of the server sees them. */
  serveFirst?(app: ApiServer, context: ApiContext): Promise<void>
  queues?: readonly ((context: WorkContext) => Queue)[]
  jobs?: readonly ((context: WorkContext) => Job)[]
  /** The rows that the hourly housekeeping deletes. */
  expiredRows?: ExpiredRows
}
