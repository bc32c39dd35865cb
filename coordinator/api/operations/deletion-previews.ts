/** `GET …/deletion` says what the deletion of that resource would do. */
import { type ErrorCode, MailscoutError } from '../../../common/errors.ts'
import { DeletionPreview, effectOrder } from '../../contract/deletion.ts'
import { ById } from '../../contract/schemas.ts'
import { camelCase } from '../../core/text/camel-case.ts'
import * as previews from '../../manage/operations/deletion-previews.ts'
import type { Sql } from '../../store/db/connection.ts'
import { dryRun } from '../../store/db/dry-run.ts'
import type { Needs } from '../access/auth.ts'
import { refuseIfSuspended } from '../access/suspension.ts'
import { change } from '../change.ts'
import type { ApiServer, RouteContext } from '../context.ts'

type Subject = { path: string; name: string; preview: previews.Preview; needs?: Needs; heavy?: true }

const ofOperator = { needs: 'operator' } as const
/** The outcome is computed for each of a probe's monitors. */
const ofProbe = { ...ofOperator, heavy: true } as const

const subjects: Subject[] = [
  { path: '/customers/:id', name: 'customer', preview: previews.previewCustomer, ...ofOperator },
  { path: '/monitors/:id', name: 'monitor', preview: previews.previewMonitor },
  { path: '/contacts/:id', name: 'contact', preview: previews.previewContact },
  { path: '/escalation-policies/:id', name: 'escalation policy', preview: previews.previewPolicy },
  { path: '/schedules/:id', name: 'schedule', preview: previews.previewSchedule },
  { path: '/mail-systems/:id', name: 'mail system', preview: previews.previewMailSystem },
  { path: '/maintenance-windows/:id', name: 'maintenance window', preview: previews.previewWindow },
  { path: '/api-keys/:id', name: 'API key', preview: previews.previewApiKey },
  { path: '/reporters/:id', name: 'reporter', preview: previews.previewReporter },
  {
    path: '/service-levels/:id',
    name: 'service level',
    preview: previews.previewServiceLevel,
    ...ofOperator,
  },
  { path: '/probes/:id', name: 'probe', preview: previews.previewProbe('retired'), ...ofProbe },
  { path: '/probes/:id/key', name: 'probe key', preview: previews.previewProbe('offline'), ...ofProbe },
  { path: '/settings/mail-account', name: 'mail account', preview: previews.previewMailAccount, ...ofProbe },
  {
    path: '/settings/forward-mailbox',
    name: 'forward mailbox',
    preview: previews.previewForwardMailbox,
    ...ofOperator,
  },
  { path: '/settings/smtp', name: 'SMTP account', preview: previews.previewChannel('email'), ...ofOperator },
  {
    path: '/settings/voice',
    name: 'voice account',
    preview: previews.previewChannel('voice'),
    ...ofOperator,
  },
]

export function registerDeletionPreviews(app: ApiServer, context: RouteContext): void {
  for (const subject of subjects) registerDeletionPreview(app, context, subject)
}

const refusals: ErrorCode[] = ['CONFLICT', 'FORBIDDEN', 'CUSTOMER_SUSPENDED']

export function registerDeletionPreview(
  app: ApiServer,
  context: RouteContext,
  { path, name, preview, needs = 'write', heavy }: Subject,
): void {
  const schema = {
    tags: [path.split('/')[1] ?? ''],
    operationId: camelCase(`preview ${name} deletion`),
    summary: `Show what goes with the ${name}`,
    description: 'It changes nothing, and also says whether the deletion would be rejected.',
    ...(path.includes(':id') && { params: ById }),
    response: { 200: DeletionPreview },
  }
  app.get(
    `${path}/deletion`,
    { config: { needs, ...(heavy && { heavy }) }, schema },
    async (request, reply) => {
      try {
        const all = await dryRun(
          (work: (sql: Sql) => Promise<never>) => change(context, { request, reply }, (tx) => work(tx.sql)),
          (sql) => preview({ ...context, sql }, request.identity, request.params as { id: string }),
        )
        await refuseIfSuspended(context, request.identity)
        const consequences = effectOrder.flatMap((effect) =>
          all.filter((one) => one.effect === effect && one.count > 0),
        )
        return { refusal: null, consequences }
      } catch (error) {
        if (!(error instanceof MailscoutError && refusals.includes(error.code))) throw error
        return { refusal: error.message, consequences: [] }
      }
    },
  )
}
