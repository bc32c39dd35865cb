/** When a customer or contact leaves: what remains on mail servers, and in the history. */
import { type Static, Type } from 'typebox'
import { isoTime } from '../../../common/durations.ts'
import { Deletion, Leftovers } from '../../contract/access/deletions.ts'
import { ById, ListQuery, listOf, query, Search } from '../../contract/schemas.ts'
import { leftoversOf } from '../../core/access/leftovers.ts'
import { eraseHistory } from '../../manage/access/erasures.ts'
import { found } from '../../manage/errors.ts'
import { type DeletionRow, listDeletions } from '../../store/access/erasures.ts'
import {
  reporterFingerprints,
  revokedFingerprints,
  testAddressesOf,
  wasCustomer,
} from '../../store/access/leftovers.ts'
import { change } from '../change.ts'
import { type ApiContext, type ApiServer, showList } from '../context.ts'
import { readInstaller } from '../monitors/responder-files.ts'

const showDeletion = ({
  subject_id,
  deleted_at,
  erased_at,
  ...row
}: DeletionRow): Static<typeof Deletion> => ({
  ...row,
  id: subject_id,
  deleted_at: isoTime(deleted_at),
  erased_at: erased_at === null ? null : isoTime(erased_at),
})

const search = Type.Optional(
  Search("Only those whose name or customer's name contains this, or with this id"),
)

export function registerDeletions(app: ApiServer, context: ApiContext): void {
  const config = { needs: 'operator' } as const
  app.get(
    '/deletions',
    {
      config,
      schema: {
        tags: ['deletions'],
        operationId: 'listDeletions',
        summary: 'List deleted customers and contacts',
        querystring: query({ ...ListQuery.properties, search }),
        response: { 200: listOf(Deletion) },
      },
    },
    (request) =>
      showList(
        context,
        request,
        async (sql, _, paging) => listDeletions(sql, paging, request.query.search ?? ''),
        showDeletion,
      ),
  )
  app.post(
    '/deletions/:id/erase',
    {
      config,
      schema: {
        tags: ['deletions'],
        operationId: 'eraseHistory',
        summary: 'Erase a deleted customer or contact from the history',
        description:
          'Its names, numbers and addresses are erased in the background, and cannot be brought back. IDs ' +
          'and figures stay. `listDeletions` shows when it is finished.',
        params: ById,
        body: query({}),
        response: { 200: Deletion },
      },
    },
    (request, reply) =>
      change(context, { request, reply }, async (tx) =>
        showDeletion(await eraseHistory(tx, request.identity, request.params)),
      ),
  )
  app.get(
    '/customers/:id/leftovers',
    {
      config,
      schema: {
        tags: ['customers'],
        operationId: 'getCustomerLeftovers',
        summary: "Show what to remove from a customer's mail servers",
        description: 'This also works for a deleted customer, until it is erased.',
        params: ById,
        response: { 200: Leftovers },
      },
    },
    async ({ params: { id } }) => {
      const sql = context.database.system
      found((await wasCustomer(sql, id)) || undefined, 'customer')
      const fingerprints = [
        ...(await revokedFingerprints(sql, id)),
        ...(await reporterFingerprints(sql, 'customer_id', id)),
      ]
      return leftoversOf(await testAddressesOf(sql, id), fingerprints, await readInstaller(context))
    },
  )
}
