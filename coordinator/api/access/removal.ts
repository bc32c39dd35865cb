/** Removing a person. It may rewrite every policy and schedule of a customer, so it runs in a worker. */
import { Removal, RemovalPreview, Removed } from '../../contract/access/people.ts'
import { ById } from '../../contract/schemas.ts'
import { previewRemoval, removePerson } from '../../manage/access/removal.ts'
import { feedPath } from '../alerting/schedule-feed.ts'
import { change } from '../change.ts'
import { type ApiServer, type RouteContext, read } from '../context.ts'
import type { Authenticator } from './auth.ts'
import { showSessions } from './session-view.ts'

/** A worker process has no authenticator. */
export function registerRemoval(
  app: ApiServer,
  context: RouteContext & { authenticator?: Authenticator },
): void {
  const config = { needs: 'write', heavy: true } as const
  const schema = { tags: ['people'], params: ById }
  app.get(
    '/people/:id/removal',
    {
      config,
      schema: {
        ...schema,
        operationId: 'previewPersonRemoval',
        summary: 'Show what removing a person would end',
        response: { 200: RemovalPreview },
      },
    },
    async ({ identity, params }) => {
      const preview = await read(context, identity.customer_id, (sql) =>
        previewRemoval({ ...context, sql }, identity, params),
      )
      return { ...preview, person_id: params.id, sessions: showSessions(preview.sessions, identity) }
    },
  )
  app.post(
    '/people/:id/removal',
    {
      config,
      schema: {
        ...schema,
        operationId: 'deletePerson',
        summary: 'Remove a person',
        description: 'Everything is changed in one transaction. Nobody can remove themselves.',
        body: Removal,
        response: { 200: Removed },
      },
      onResponse: async (_, reply) => {
        if (reply.statusCode === 200) context.authenticator?.forgetAll()
      },
    },
    (request, reply) =>
      change(context, { request, reply }, async (tx) => {
        const { api_keys, feeds } = await removePerson(tx, request.identity, {
          ...request.body,
          ...request.params,
        })
        const urlOf = (token: string) => `${context.setup.publicUrl}${feedPath}/${token}.ics`
        return { api_keys, feeds: feeds.map(({ token, ...feed }) => ({ ...feed, secret: urlOf(token) })) }
      }),
  )
}
