import { type Static, Type } from 'typebox'
import { recentTestsMax } from '../../core/history/history.ts'
import { Availability } from '../history/history.ts'
import { Result } from '../history/results.ts'
import { nameSchemas } from '../names.ts'
import { Monitor } from './monitors.ts'

const { id, probe_id, started_at, outcome, last_failed_attempt } = Result.properties

export const Summary = Type.Object(
  {
    uptime: Type.Union([Availability, Type.Null()], {
      description: 'The uptime of the last 30 days; null if they have too many incidents to compute it',
    }),
    recent_tests: Type.Array(Type.Object({ id, probe_id, started_at, outcome, last_failed_attempt }), {
      description: `Up to ${recentTestsMax} recent tests from its current locations, oldest first`,
    }),
  },
  { description: 'Present with `include=summary`' },
)
export type Summary = Static<typeof Summary>

export const ListedMonitor = Type.Object({ ...Monitor.properties, summary: Type.Optional(Summary) })

nameSchemas({ MonitorSummary: Summary, ListedMonitor })
