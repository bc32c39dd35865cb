/** Builds a resource's standard routes (list, show, create, change, delete) from `manage`. */
import type { FastifyReply, FastifyRequest, HTTPMethods } from 'fastify'
import { type Static, type TSchema, Type } from 'typebox'
import { ById as IdParameter, listOf, OwnedListQuery } from '../contract/schemas.ts'
import { type Actor, type ById, customerOf, type Tx } from '../manage/actor.ts'
import { found } from '../manage/errors.ts'
import type { Sql } from '../store/db/connection.ts'
import type { Paging, Whose } from '../store/db/listing.ts'
import type { Needs } from './access/auth.ts'
import { change } from './change.ts'
import { type ApiServer, type RouteContext, read, whoseList } from './context.ts'
import { type PageQuery, pageOf, pagingOf } from './cursor.ts'

type View<Row, Shown extends TSchema> = (row: Row) => Static<Shown>

type Resource<Row, Shown extends TSchema> = {
  /** The URL segment and the tag in the API reference, such as `contacts`. */
  path: string
  /** The singular name for error messages, such as `contact`. */
  name: string
  Shown: Shown
  /** Only operators may change the resource, and their changes are not limited to one customer's rows. */
  ofOperator?: true
  /** Called before any transaction begins, so that it may load what the view needs. */
  view: () => View<Row, Shown> | Promise<View<Row, Shown>>
}

type Operation = { summary: string; description?: string; needs?: Needs; heavy?: true }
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

export function resourceRoutes<Row extends ById, Shown extends TSchema>(
  app: ApiServer,
  context: RouteContext,
  { path, name, Shown, ofOperator, view }: Resource<Row, Shown>,
) {
  /** `tail` is appended to the resource's path. */
  function route<Body = unknown, Query = unknown>(
    method: HTTPMethods,
    tail: string,
    { needs, heavy, ...schema }: Operation & { body?: TSchema; querystring?: TSchema; response: object },
    handler: (request: Request<Body, Query>, reply: FastifyReply) => Promise<unknown>,
  ): void {
    app.route({
      method,
      url: `/${path}${tail}`,
      config: {
        needs: needs ?? (method === 'GET' ? 'read' : ofOperator ? 'operator' : 'write'),
        ...(heavy && { heavy }),
      },
      schema: { tags: [path], ...(tail === '' ? {} : { params: IdParameter }), ...schema },
      handler: (request, reply) => handler(request as Request<Body, Query>, reply),
    })
  }

  return {
    route,

    /** `list` may lower `paging.limit` to end the page early. */
    list<Query extends TSchema = typeof OwnedListQuery>(
      operation: Operation & { querystring?: Query },
      list: (sql: Sql, whose: Whose, paging: Paging, query: Static<Query>) => Promise<Row[]>,
    ): void {
      const schema = { querystring: OwnedListQuery, ...operation, response: { 200: listOf(Shown) } }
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

    show(operation: Operation, find: (sql: Sql, whose: Whose, id: string) => Promise<Row | undefined>): void {
      route('GET', '/:id', { ...operation, response: { 200: Shown } }, async ({ identity, params }) => {
        const whose = identity.customer_id
        const show = await view()
        return show(found(await read(context, whose, (sql) => find(sql, whose, params.id)), name))
      })
    },

    create<Body extends TSchema>(
      { prepare, ...operation }: Changing<Body> & Prepare<Static<Body>>,
      create: (tx: Tx, actor: Actor, input: Static<Body>) => Promise<Row>,
    ): void {
      route('POST', '', { ...operation, response: { 201: Shown } }, async (request, reply) => {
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
      route(method, tail, { ...operation, response: { 200: Shown } }, async (request, reply) => {
        const actor = request.identity
        const body = request.body as Static<Body> & object
        const { id } = request.params
        await prepare?.(actor, { ...body, id })
        const show = await view()
        const shown = await change(context, { request, reply }, async (tx) =>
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
      route('DELETE', '/:id', { ...operation, response: { 204: Type.Null() } }, async (request, reply) => {
        await change(context, { request, reply }, (tx) => remove(tx, request.identity, request.params))
        await after?.(request.params.id)
        return reply.code(204).send(null)
      })
    },
  }
}
