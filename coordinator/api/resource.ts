/** Builds a resource's standard routes (list, show, create, change, delete) from `manage`. */

import type { FastifyReply, FastifyRequest, HTTPMethods } from 'fastify'
import { type Static, type TSchema, Type } from 'typebox'
import { ById as IdParameter, listOf, OwnedListQuery } from '../contract/schemas.ts'
import { camelCase } from '../core/text/camel-case.ts'
import { type Actor, type ById, customerOf, readLocked, type Tx } from '../manage/actor.ts'
import { found } from '../manage/errors.ts'
import type { Sql } from '../store/db/connection.ts'
import type { Paging, Whose } from '../store/db/listing.ts'
import { lockRow } from '../store/db/lock-row.ts'
import type { RowsMax } from '../store/operations/size.ts'
import type { Tables } from '../store/tables.ts'
import type { Needs } from './access/auth.ts'
import { change } from './change.ts'
import { type ApiServer, type RouteContext, read, whoseList } from './context.ts'
import { type PageQuery, pageOf, pagingOf } from './cursor.ts'
import { requireMatch } from './etag.ts'
import { listsAtMost } from './small-requests.ts'

type View<Row, Shown extends TSchema> = (row: Row) => Static<Shown>

type Find<Row> = (sql: Sql, whose: Whose, id: string) => Promise<Row | undefined>

type Resource<Row, Shown extends TSchema> = {
  /** The URL segment and the tag in the API reference, such as `contacts`. */
  path: string
  /** The singular name for error messages and operation ids, such as `contact`. */
  name: string
  /** Only if it is not `name` with an s. */
  plural?: string
  Shown: Shown
  /** Only operators may change the resource, and their changes are not limited to one customer's rows. */
  ofOperator?: true
  /** For a resource with an `etag`: how to lock and read it for If-Match. */
  stored?: { table: keyof Tables; find: Find<Row> }
  /** Called before any transaction begins, so that it may load what the view needs. */
  view: () => View<Row, Shown> | Promise<View<Row, Shown>>
}

type Operation = {
  /** The method's name in generated clients, so it never changes. The standard routes derive theirs. */
  operationId?: string
  summary: string
  description?: string
  needs?: Needs
  heavy?: true
  /** For a heavy list: up to this size of its owner, it needs no worker. */
  smallUpTo?: RowsMax
}
type Route = Operation & {
  operationId: string
  conditional?: boolean
  body?: TSchema
  querystring?: TSchema
  response: object
}
type Changing<Body extends TSchema> = Operation & { body: Body }
/**
 * `prepare` runs before the transaction. On creation, it may normalize the body before a repeated request is
 * compared with the original.
 */
type Prepare<Input> = { prepare?: (actor: FastifyRequest['identity'], input: Input) => Promise<void> }
/** `after` runs once the change is committed. */
type After = { after?: (id: string) => unknown }
type Request<Body, Query> = FastifyRequest<{ Params: ById; Body: Body; Querystring: Query }>
type ListQuery = PageQuery & { customer_id?: string }

const operationIdOf = (verb: string, name: string): string => camelCase(`${verb} ${name}`)

export function resourceRoutes<Row extends ById, Shown extends TSchema>(
  app: ApiServer,
  context: RouteContext,
  { path, name, plural = `${name}s`, Shown, ofOperator, stored, view }: Resource<Row, Shown>,
) {
  /** `tail` is appended to the resource's path. */
  function route<Body = unknown, Query = unknown>(
    method: HTTPMethods,
    tail: string,
    { needs, heavy, smallUpTo, conditional, ...schema }: Route,
    handler: (request: Request<Body, Query>, reply: FastifyReply) => Promise<unknown>,
  ): void {
    app.route({
      method,
      url: `/${path}${tail}`,
      config: {
        needs: needs ?? (method === 'GET' ? 'read' : ofOperator ? 'operator' : 'write'),
        ...(heavy && { heavy }),
        ...(smallUpTo && { smallIf: listsAtMost(smallUpTo) }),
        ...(conditional && { conditional }),
      },
      schema: { tags: [path], ...(tail === '' ? {} : { params: IdParameter }), ...schema },
      handler: (request, reply) => handler(request as Request<Body, Query>, reply),
    })
  }

  const conditional = stored !== undefined

  /** Like `change`, but with If-Match only if the resource is still as the caller has seen it. */
  async function changeIfMatch<T>(
    request: Request<unknown, unknown>,
    reply: FastifyReply,
    work: (tx: Tx, show: View<Row, Shown>) => Promise<T>,
  ): Promise<T> {
    const { identity, params } = request
    const show = await view()
    return change(context, { request, reply }, async (tx) => {
      if (stored !== undefined)
        await requireMatch(request, async () => {
          const find = async () => found(await stored.find(tx.sql, identity.customer_id, params.id), name)
          return show(await readLocked(find, ({ id }) => lockRow(tx.sql, stored.table, id))) as {
            etag: string
          }
        })
      return work(tx, show)
    })
  }

  return {
    route,
    changeIfMatch,

    /** `list` may lower `paging.limit` to end the page early. */
    list<Query extends TSchema = typeof OwnedListQuery>(
      operation: Operation & { querystring?: Query },
      list: (sql: Sql, whose: Whose, paging: Paging, query: Static<Query>) => Promise<Row[]>,
    ): void {
      const schema = {
        operationId: operationIdOf('list', plural),
        querystring: OwnedListQuery,
        ...operation,
        response: { 200: listOf(Shown) },
      }
      route<unknown, ListQuery>('GET', '', schema, async (request) => {
        const query = request.query as ListQuery & Static<Query>
        const paging = pagingOf(query)
        const whose = whoseList(request, query.customer_id)
        const show = await view()
        return pageOf(
          await read(context, whose, (sql) => list(sql, whose, paging, query)),
          paging.limit,
          show,
        )
      })
    },

    show(operation: Operation, find: Find<Row>): void {
      const schema = { operationId: operationIdOf('get', name), ...operation, response: { 200: Shown } }
      route('GET', '/:id', schema, async ({ identity, params }) => {
        const whose = identity.customer_id
        const show = await view()
        return show(found(await read(context, whose, (sql) => find(sql, whose, params.id)), name))
      })
    },

    create<Body extends TSchema>(
      { prepare, ...operation }: Changing<Body> & Prepare<Static<Body>>,
      create: (tx: Tx, actor: Actor, input: Static<Body>) => Promise<Row>,
    ): void {
      const schema = { operationId: operationIdOf('create', name), ...operation, response: { 201: Shown } }
      route('POST', '', schema, async (request, reply) => {
        const actor = request.identity
        const input = request.body as Static<Body> & { customer_id?: string }
        const whose = ofOperator ? null : customerOf(actor, input.customer_id)
        await prepare?.(actor, input)
        const show = await view()
        return change(context, { request, reply: reply.code(201), whose }, async (tx) =>
          show(await create(tx, actor, input)),
        )
      })
    },

    /** With a `verb`, it is `POST /:id/VERB` instead of `PATCH /:id`. */
    change<Body extends TSchema>(
      {
        verb,
        prepare,
        after,
        ...operation
      }: Changing<Body> & Prepare<ById & Static<Body>> & After & { verb?: string },
      apply: (tx: Tx, actor: Actor, input: ById & Static<Body>) => Promise<Row>,
    ): void {
      const [method, tail] = verb === undefined ? ['PATCH', '/:id'] : ['POST', `/:id/${verb}`]
      const operationId = operationIdOf(verb ?? 'update', name)
      const schema = { operationId, conditional, ...operation, response: { 200: Shown } }
      route(method, tail, schema, async (request, reply) => {
        const actor = request.identity
        const body = request.body as Static<Body> & object
        const { id } = request.params
        await prepare?.(actor, { ...body, id })
        const shown = await changeIfMatch(request, reply, async (tx, show) =>
          show(await apply(tx, actor, { ...body, id })),
        )
        await after?.(id)
        return shown
      })
    },

    remove(
      { after, ...operation }: Operation & After,
      remove: (tx: Tx, actor: Actor, input: ById) => Promise<void>,
    ): void {
      const operationId = operationIdOf('delete', name)
      const schema = { operationId, conditional, ...operation, response: { 204: Type.Null() } }
      route('DELETE', '/:id', schema, async (request, reply) => {
        await changeIfMatch(request, reply, (tx) => remove(tx, request.identity, request.params))
        await after?.(request.params.id)
        return reply.code(204).send(null)
      })
    },
  }
}
