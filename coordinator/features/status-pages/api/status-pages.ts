import type { Static } from 'typebox'
import { isoTime } from '../../../../common/durations.ts'
import { change } from '../../../api/change.ts'
import type { ApiContext, ApiServer } from '../../../api/context.ts'
import { withEtag } from '../../../api/etag.ts'
import { registerDeletionPreview } from '../../../api/operations/deletion-previews.ts'
import { resourceRoutes } from '../../../api/resource.ts'
import { query } from '../../../contract/schemas.ts'
import {
  NewStatusPage,
  NewStatusUpdate,
  StatusPage,
  StatusPageChange,
  StatusUpdate,
  StatusUpdateChange,
  StatusUpdateQuery,
} from '../contract/status-pages.ts'
import { fileNames, urlOf } from '../core/address.ts'
import { changeStatusPage, createStatusPage, removeStatusPage, renewLink } from '../manage/status-pages.ts'
import { changeUpdate, postUpdate, removeUpdate } from '../manage/status-updates.ts'
import {
  dependentsOfStatusPage,
  findStatusPage,
  listStatusPages,
  type StatusPageRow,
} from '../store/pages.ts'
import { findStatusUpdate, listStatusUpdates, type StatusUpdateRow } from '../store/updates.ts'

export function registerStatusPages(app: ApiServer, context: ApiContext): void {
  const routes = resourceRoutes(app, context, {
    path: 'status-pages',
    name: 'status page',
    Shown: StatusPage,
    stored: { table: 'status_pages', find: findStatusPage },
    view: () => (row: StatusPageRow) => showPage(row, context.setup.publicUrl),
  })
  routes.list({ summary: 'List status pages' }, listStatusPages)
  routes.show({ summary: 'Show a status page' }, findStatusPage)
  routes.create({ summary: 'Create a status page', body: NewStatusPage }, createStatusPage)
  routes.change(
    {
      summary: 'Change, publish or unpublish a status page',
      description: '`monitors` replaces the whole list.',
      body: StatusPageChange,
    },
    changeStatusPage,
  )
  routes.change(
    {
      verb: 'renew-link',
      operationId: 'renewStatusPageLink',
      summary: 'Replace the unguessable link of a status page',
      description: 'The old link stops working, and so do its feed, JSON and badge.',
      body: query({}),
    },
    renewLink,
  )
  routes.remove({ summary: 'Delete a status page and its updates' }, removeStatusPage)
  registerDeletionPreview(app, context, {
    path: '/status-pages/:id',
    name: 'status page',
    async preview(tx, actor, page) {
      const updates = await dependentsOfStatusPage(tx.sql, page.id)
      await removeStatusPage(tx, actor, page)
      return updates
    },
  })
  registerUpdates(app, context)
}

function registerUpdates(app: ApiServer, context: ApiContext): void {
  const routes = resourceRoutes(app, context, {
    path: 'status-updates',
    name: 'status update',
    Shown: StatusUpdate,
    stored: { table: 'status_updates', find: findStatusUpdate },
    view: () => showUpdate,
  })
  routes.list({ summary: 'List status updates', querystring: StatusUpdateQuery }, listStatusUpdates)
  routes.show({ summary: 'Show a status update' }, findStatusUpdate)
  // Avoids `routes.create`, which would require a customer from an operator. The page implies the customer.
  routes.route<Static<typeof NewStatusUpdate>>(
    'POST',
    '',
    {
      operationId: 'createStatusUpdate',
      summary: 'Post an update on a status page',
      body: NewStatusUpdate,
      response: { 201: StatusUpdate },
    },
    (request, reply) =>
      change(context, { request, reply: reply.code(201) }, async (tx) =>
        showUpdate(await postUpdate(tx, request.identity, request.body)),
      ),
  )
  routes.change({ summary: 'Correct a status update', body: StatusUpdateChange }, changeUpdate)
  routes.remove({ summary: 'Delete a status update' }, removeUpdate)
}

function showPage(row: StatusPageRow, publicUrl: string): Static<typeof StatusPage> {
  const { token: _, created_at, ...settings } = row
  const url = urlOf(row, publicUrl)
  return withEtag(StatusPageChange, {
    ...settings,
    url,
    feed_url: url + fileNames.feed,
    json_url: url + fileNames.json,
    badge_url: url + fileNames.badge,
    created_at: isoTime(created_at),
  })
}

const showUpdate = (row: StatusUpdateRow): Static<typeof StatusUpdate> =>
  withEtag(StatusUpdateChange, {
    ...row,
    created_at: isoTime(row.created_at),
  })
