import { MailscoutError } from '../../../../common/errors.ts'
import { change } from '../../../api/change.ts'
import { type ApiServer, type RouteContext, read } from '../../../api/context.ts'
import { fileRoute } from '../../../api/file-route.ts'
import { forwardNotes } from '../../../api/monitors/no-forward-mailbox.ts'
import { readGatewayNotes, usesSms } from '../../../api/notifications/gateway-notes.ts'
import { validatorCompiler } from '../../../api/validation.ts'
import { coverageNotes } from '../../../core/monitors/time-to-alert/coverage-notes.ts'
import { notesOnNewCustomers } from '../../../manage/access/operator-access.ts'
import type { Tx } from '../../../manage/actor.ts'
import { fieldError } from '../../../manage/errors.ts'
import { coverageOfSaved } from '../../../manage/monitors/coverage.ts'
import { dryRun } from '../../../store/db/dry-run.ts'
import { Applied, ApplyQuery, Config, ExportQuery } from '../contract/config.ts'
import { nouns } from '../core/entries.ts'
import { configBytesMax, configTooLarge } from '../core/limits.ts'
import { applyConfig, loadSnapshot } from '../manage/apply.ts'
import { exportConfig } from '../manage/export.ts'
import { withOperatorContact } from '../manage/operator-contact.ts'
import { type Change, newLinkNotes } from '../manage/plan.ts'
import { tryLockConfig } from '../store/snapshot.ts'
import { readConfig } from './read-config.ts'

export const showChange = ({ action, list, name, customer, differences }: Change) => ({
  action,
  type: nouns[list],
  name,
  customer,
  differences,
})

export function registerConfig(app: ApiServer, context: RouteContext): void {
  app.get(
    '/config',
    {
      config: { needs: 'read', heavy: true },
      schema: {
        tags: ['config'],
        operationId: 'exportConfig',
        summary: 'Export the configuration',
        description: 'It holds no secret, and applying it changes nothing.',
        querystring: ExportQuery,
        response: { 200: Config },
      },
    },
    ({ identity: { customer_id: whose }, query }) =>
      read(context, whose, (sql) => exportConfig({ ...context, sql }, whose, query.customer)),
  )
  app.post(
    '/config/apply',
    {
      ...fileRoute('write', configBytesMax, configTooLarge),
      // `readConfig` checks the body, entry by entry.
      validatorCompiler: (route) =>
        route.httpPart === 'body' ? () => true : validatorCompiler(route as never),
      schema: {
        tags: ['config'],
        operationId: 'applyConfig',
        summary: 'Apply a configuration',
        description:
          'Either all changes are made, or none. A refusal lists up to 200 errors, each with its path.',
        querystring: ApplyQuery,
        body: Config,
        response: { 200: Applied },
      },
    },
    async (request, reply) => {
      const { identity: actor, query } = request
      const { dry_run = false, ...pruning } = query
      if (pruning.delete_customers && !pruning.prune) throw fieldError('delete_customers', 'needs prune')
      if (pruning.delete_customers && actor.scope !== 'operator')
        throw new MailscoutError('FORBIDDEN', "Only an operator may delete customers: use an operator's key")
      const { desired, errors } = readConfig(request.body, actor.customer_id === null)
      const ofGateways = await readGatewayNotes(context, actor)
      const owners = [desired.team, ...(desired.customers ?? []).map(({ lists }) => lists)]
      const methods = owners.flatMap((lists) => lists?.contacts ?? []).map(({ fields }) => fields?.methods)
      const applyEntries = async (tx: Tx): Promise<Applied> => {
        const snapshot = await loadSnapshot(tx, actor, desired)
        const { steps, unchanged, kept, monitorIds, finish } = await applyConfig(
          tx,
          actor,
          desired,
          snapshot,
          {
            ...pruning,
            errors,
          },
        )
        const changes = steps.map(showChange)
        const monitors = await coverageOfSaved(tx, monitorIds)
        const added = steps.filter(({ list, action }) => list === 'customers' && action === 'create').length
        const notes = [
          ...(added > 0 ? await notesOnNewCustomers(tx.sql, actor, added) : []),
          ...newLinkNotes(steps),
          ...coverageNotes(monitors),
          ...forwardNotes(context, actor, monitors),
          ...(steps.length > 0 && usesSms(monitors, methods) ? ofGateways : []),
        ]
        await finish()
        return { dry_run, changes, unchanged, kept: kept.length, monitors, notes }
      }
      const apply = async (tx: Tx): Promise<Applied> => {
        if (!(await tryLockConfig(tx.sql, actor.customer_id)))
          throw new MailscoutError('CONFLICT', 'Another apply or an import is running: try again shortly')
        return await withOperatorContact(tx, actor, desired, applyEntries)
      }
      const transact = <T>(work: (tx: Tx) => Promise<T>) => change(context, { request, reply }, work)
      return dry_run ? dryRun(transact, apply) : transact(apply)
    },
  )
}
