import { Finding, FindingsQuery } from '../../contract/findings/findings.ts'
import { query } from '../../contract/schemas.ts'
import { acknowledgeFinding, muteOrUnmuteFinding } from '../../manage/findings/findings.ts'
import { findFinding, listFindings } from '../../store/findings/findings.ts'
import type { ApiContext, ApiServer } from '../context.ts'
import { resourceRoutes } from '../resource.ts'
import { showFinding } from './finding-view.ts'

const verbs = [
  {
    verb: 'mute',
    summary: 'Mute a warning',
    description: "Nothing more is sent for it. It stays open, and stays in the monitor's `notices`.",
  },
  { verb: 'unmute', summary: 'Unmute a warning', description: 'If it was never sent, it is sent now.' },
] as const

export function registerFindings(app: ApiServer, context: ApiContext): void {
  const routes = resourceRoutes(app, context, {
    path: 'findings',
    name: 'warning',
    Shown: Finding,
    view: () => showFinding,
  })
  routes.list({ summary: 'List warnings', querystring: FindingsQuery }, listFindings)
  routes.show({ summary: 'Show a warning' }, findFinding)
  routes.change(
    {
      verb: 'acknowledge',
      summary: 'Acknowledge a warning',
      description: 'Stops its escalation. Whoever was notified still hears when it clears.',
      body: query({}),
    },
    acknowledgeFinding,
  )
  for (const operation of verbs)
    routes.change({ ...operation, body: query({}) }, (tx, actor, { id }) =>
      muteOrUnmuteFinding(tx, actor, { id, verb: operation.verb }),
    )
}
