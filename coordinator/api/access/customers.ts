import { type Static, Type } from 'typebox'
import { isoTime } from '../../../common/durations.ts'
import {
  CreatedCustomer,
  Customer,
  CustomerChange,
  NewCustomer,
  NewSuspension,
} from '../../contract/access/customers.ts'
import { identifierFilters } from '../../contract/labels.ts'
import { ListQuery, query, Search } from '../../contract/schemas.ts'
import { readLabelFilter } from '../../core/access/labels.ts'
import { startCustomerAction } from '../../flow/access/customer-actions.ts'
import { changeCustomer, createCustomer, removeCustomer } from '../../manage/access/customers.ts'
import { notesOnNewCustomers } from '../../manage/access/operator-access.ts'
import { suspendCustomer, unsuspendCustomer } from '../../manage/access/suspension.ts'
import { type CustomerRow, findCustomer, listCustomers } from '../../store/access/customers.ts'
import { change } from '../change.ts'
import type { ApiContext, ApiServer } from '../context.ts'
import { withEtag } from '../etag.ts'
import { resourceRoutes } from '../resource.ts'
import { showSuspension } from './suspension.ts'

export const showCustomer = (row: CustomerRow): Static<typeof Customer> =>
  withEtag(CustomerChange, {
    ...row,
    suspension: showSuspension(row),
    created_at: isoTime(row.created_at),
  })

const search = Type.Optional(Search('Only customers whose name contains this, or whose `external_id` it is'))

export function registerCustomers(app: ApiServer, context: ApiContext): void {
  const routes = resourceRoutes(app, context, {
    path: 'customers',
    name: 'customer',
    Shown: Customer,
    stored: { table: 'customers', find: findCustomer },
    ofOperator: true,
    view: () => showCustomer,
  })
  routes.list(
    {
      summary: 'List customers',
      description: "A customer's key sees only that customer.",
      querystring: query({ ...ListQuery.properties, search, ...identifierFilters }),
    },
    (sql, whose, paging, { label, ...filter }) =>
      listCustomers(sql, whose, paging, { ...filter, labels: readLabelFilter(label ?? '') }),
  )
  routes.show({ summary: 'Show a customer' }, findCustomer)
  const creation = {
    operationId: 'createCustomer',
    summary: 'Create a customer',
    body: NewCustomer,
    response: { 201: CreatedCustomer },
  }
  routes.route<Static<typeof NewCustomer>>('POST', '', creation, (request, reply) =>
    change(context, { request, reply: reply.code(201), whose: null }, async (tx) => {
      const customer = showCustomer(await createCustomer(tx, request.identity, request.body))
      const notes = await notesOnNewCustomers(tx.sql, request.identity, 1)
      return { ...customer, ...(notes.length > 0 && { notes }) }
    }),
  )
  const description =
    'A lower service level is rejected while the monitors exceed its quota, or exceed its limits and ' +
    '`adjust_monitors` is not set.'
  routes.change({ summary: 'Change a customer', description, body: CustomerChange }, changeCustomer)
  const after = (id: string) => startCustomerAction(context, id)
  const inBackground = 'Beyond 500 monitors, the rest follows in the background.'
  routes.change(
    {
      verb: 'suspend',
      summary: 'Suspend a customer',
      description:
        'Its tests and alerts stop, open incidents are closed, and its keys and people can only read. ' +
        `Suspended time counts neither as up nor as down. ${inBackground}`,
      body: NewSuspension,
      after,
    },
    suspendCustomer,
  )
  routes.change(
    {
      verb: 'unsuspend',
      summary: "Lift a customer's suspension",
      description: `Its monitors run again, except those that are paused for another reason. ${inBackground}`,
      body: query({}),
      after,
    },
    unsuspendCustomer,
  )
  routes.remove(
    {
      summary: 'Delete a customer',
      description:
        "Deletes the customer's monitors, mail systems, contacts, policies and maintenance windows, and " +
        'revokes its API keys. Results, incidents, sent alerts and the audit log are kept until ' +
        'you erase them (`eraseHistory`). Beyond 500 monitors, the rest is deleted in the background.',
      async after(id) {
        context.authenticator.forget(id)
        await startCustomerAction(context, id)
      },
    },
    removeCustomer,
  )
}
