import { type Static, Type } from 'typebox'
import { isoTime } from '../../../common/durations.ts'
import { MailscoutError } from '../../../common/errors.ts'
import { uuidv7 } from '../../../common/runtime.ts'
import { Customer, CustomerChange, NewCustomer } from '../../contract/customers.ts'
import { ById, ListQuery, listOf, query, Search } from '../../contract/schemas.ts'
import { startCustomerAction } from '../../flow/access/customer-actions.ts'
import { fieldFault, found } from '../../manage/faults.ts'
import { lockKnownCustomer } from '../../manage/known-customer.ts'
import { modesGranted, openPeriodMinS } from '../../manage/monitor-rules.ts'
import { saveCustomerAction } from '../../store/access/customer-actions.ts'
import {
  type CustomerRow,
  deleteCustomer,
  findCustomer,
  insertCustomer,
  listCustomers,
  updateCustomer,
} from '../../store/access/customers.ts'
import { findServiceLevelByName, type ServiceLevelRow } from '../../store/access/service-levels.ts'
import type { Sql } from '../../store/db/connection.ts'
import { monitorsBeyond } from '../../store/monitors/monitors.ts'
import { change } from '../change.ts'
import { type ApiContext, type ApiServer, read, showList } from '../context.ts'

const show = (row: CustomerRow): Static<typeof Customer> => ({ ...row, created_at: isoTime(row.created_at) })

const schema = { tags: ['customers'] }

export function registerCustomers(app: ApiServer, context: ApiContext): void {
  addReads(app, context)
  addChanges(app, context)
  addDeletion(app, context)
}

function addReads(app: ApiServer, context: ApiContext): void {
  app.get(
    '/customers',
    {
      config: { needs: 'read' },
      schema: {
        ...schema,
        summary: 'List customers',
        description: "A customer's key sees its own customer.",
        querystring: query({
          ...ListQuery.properties,
          search: Type.Optional(Search('Show those with this in their name')),
        }),
        response: { 200: listOf(Customer) },
      },
    },
    async (request) =>
      showList(context, request, (...asked) => listCustomers(...asked, request.query.search), show),
  )

  app.get(
    '/customers/:id',
    {
      config: { needs: 'read' },
      schema: { ...schema, summary: 'Show a customer', params: ById, response: { 200: Customer } },
    },
    async (request) => {
      const whose = request.identity.customer_id
      const row = await read(context, whose, (sql) => findCustomer(sql, whose, request.params.id))
      return show(found(row, 'customer'))
    },
  )
}

function addChanges(app: ApiServer, context: ApiContext): void {
  app.post(
    '/customers',
    {
      config: { needs: 'operator' },
      schema: { ...schema, summary: 'Create a customer', body: NewCustomer, response: { 201: Customer } },
    },
    async (request, reply) =>
      change(
        context,
        { request, reply: reply.code(201), action: 'customer.create', whose: null },
        async (sql) => {
          const level = await levelNamed(sql, request.body.service_level)
          const id = uuidv7(context.runtime)
          const { name, country = null } = request.body
          const row = await insertCustomer(sql, { id, name, service_level_id: level.id, country })
          const detail = { ...request.body, service_level: level.name }
          return { body: show(row), object: `customer ${id}`, customer_id: id, detail }
        },
      ),
  )

  app.patch(
    '/customers/:id',
    {
      config: { needs: 'operator' },
      schema: {
        ...schema,
        summary: 'Change a customer',
        description: 'A lower service level is rejected while the monitors exceed its limits or its quota.',
        params: ById,
        body: CustomerChange,
        response: { 200: Customer },
      },
    },
    async (request, reply) => {
      const { id } = request.params
      return change(context, { request, reply, action: 'customer.change', whose: null }, async (sql) => {
        const { service_level, ...own } = request.body
        const level = service_level === undefined ? undefined : await levelNamed(sql, service_level)
        if (level !== undefined) await refuseOverdrawn(sql, id, level)
        const row = found(
          await updateCustomer(sql, id, level === undefined ? own : { ...own, service_level_id: level.id }),
          'customer',
        )
        const detail = level === undefined ? own : { ...request.body, service_level: level.name }
        return { body: show(row), object: `customer ${id}`, customer_id: id, detail }
      })
    },
  )
}

function addDeletion(app: ApiServer, context: ApiContext): void {
  app.delete(
    '/customers/:id',
    {
      config: { needs: 'operator' },
      schema: {
        ...schema,
        summary: 'Delete a customer',
        description:
          'Its monitors, mail systems, contacts, policies and maintenance windows go with it, and its keys ' +
          'are revoked. Results, incidents, pages and the audit log stay. Beyond 500 monitors, the rest is ' +
          'deleted in the background.',
        params: ById,
        response: { 204: Type.Null() },
      },
    },
    async (request, reply) => {
      const { id } = request.params
      await change(context, { request, reply, action: 'customer.delete', whose: null }, async (sql) => {
        await lockKnownCustomer(sql, id)
        await deleteCustomer(sql, id)
        const actor = request.identity.name
        await saveCustomerAction(sql, { customer_id: id, action: 'delete', actor, until_at: null })
        return { body: null, object: `customer ${id}`, customer_id: id }
      })
      context.authenticator.forget(id)
      await startCustomerAction(context, id)
      return reply.code(204).send(null)
    },
  )
}

async function levelNamed(sql: Sql, name: string): Promise<ServiceLevelRow> {
  const level = await findServiceLevelByName(sql, name)
  if (level === undefined)
    throw fieldFault('service_level', 'is not the name of a service level: GET /v1/service-levels lists them')
  return level
}

/** Only a person can decide how to change monitors that ask for more than the new level grants. */
async function refuseOverdrawn(sql: Sql, customerId: string, level: ServiceLevelRow): Promise<void> {
  const { monitors, service_level } = await lockKnownCustomer(sql, customerId)
  if (level.name !== service_level && level.monitors_max !== null && monitors > level.monitors_max)
    throw new MailscoutError(
      'SERVICE_LEVEL_EXCEEDED',
      `The customer has ${monitors} monitors, and ${level.name} allows ${level.monitors_max}: ` +
        'delete some first',
      { field: 'service_level' },
    )
  const granted = { ...level, open_period_min_s: openPeriodMinS(level), modes: modesGranted(level) }
  const beyond = await monitorsBeyond(sql, customerId, granted)
  if (beyond.length === 0) return
  throw new MailscoutError(
    'SERVICE_LEVEL_EXCEEDED',
    `Monitors ask for more than ${level.name} grants (period_s, open_period_s, vantages, mode): ` +
      `change or delete ${beyond.join(', ')} first`,
    { field: 'service_level' },
  )
}
