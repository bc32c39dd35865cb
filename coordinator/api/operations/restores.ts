/** The restores that the dashboard announces until an administrator dismisses them. */
import { Type } from 'typebox'
import { isoTime } from '../../../common/durations.ts'
import { Restores } from '../../contract/operations/backups.ts'
import { ById } from '../../contract/schemas.ts'
import { undoneByRestore } from '../../core/operations/undone.ts'
import { dismissRestore } from '../../manage/operations/restores.ts'
import { listUndismissedRestores, type RestoreRow } from '../../store/operations/restores.ts'
import { change } from '../change.ts'
import type { ApiContext, ApiServer } from '../context.ts'

const show = ({ id, backup_at, restored_at, was_running, refused_probes, unknown_probes }: RestoreRow) => ({
  id,
  backup_at: isoTime(backup_at),
  restored_at: isoTime(restored_at),
  was_running,
  undone: undoneByRestore,
  refused_probes: [...refused_probes, ...unknown_probes.map((probe) => ({ ...probe, name: null }))].map(
    ({ id, name, address, at_ms }) => ({ id, name, address, refused_at: isoTime(at_ms) }),
  ),
})

export function registerRestores(app: ApiServer, context: ApiContext): void {
  const tags = ['backups']
  const config = { needs: 'operator' } as const
  app.get(
    '/restores',
    {
      config,
      schema: {
        tags,
        operationId: 'listRestores',
        summary: 'List the restores that have not been dismissed',
        response: { 200: Restores },
      },
    },
    async () => ({ data: (await listUndismissedRestores(context.database.system)).map(show) }),
  )
  app.post(
    '/restores/:id/dismiss',
    {
      config,
      schema: {
        tags,
        operationId: 'dismissRestore',
        summary: 'Dismiss the notice of a restore for everybody',
        params: ById,
        response: { 204: Type.Null() },
      },
    },
    async (request, reply) => {
      await change(context, { request, reply }, async (tx) => {
        await dismissRestore(tx, request.identity, request.params)
        // An Idempotency-Key needs something to store.
        return {}
      })
      return reply.code(204).send(null)
    },
  )
}
