import { type Static, Type } from 'typebox'
import { errorMessage, MailscoutError } from '../../../common/errors.ts'
import { uuidv7 } from '../../../common/runtime.ts'
import { Contact, ContactChange, NewContact } from '../../contract/contacts.ts'
import { ById, listOf, OwnedListQuery } from '../../contract/schemas.ts'
import { judgePhone, readPhone } from '../../core/sms/phone-numbers.ts'
import { type FieldFault, fieldFault, found, RequestFault } from '../../manage/faults.ts'
import { levelOf } from '../../manage/known-customer.ts'
import { findCustomer } from '../../store/access/customers.ts'
import {
  type ContactMethod,
  type ContactRow,
  deleteContact,
  findContact,
  insertContact,
  listContacts,
  lockContactForChange,
  replaceContact,
} from '../../store/alerts/contacts.ts'
import { monitorIdsWithContact, policiesWithContact } from '../../store/alerts/escalation-policies.ts'
import { amendPaging } from '../../store/alerts/incident-steps.ts'
import type { Sql } from '../../store/db/connection.ts'
import type { Whose } from '../../store/db/listing.ts'
import { change, readLocked } from '../change.ts'
import { type ApiContext, type ApiServer, customerOf, read, showList } from '../context.ts'
import { pagedAtOnce } from './escalation-policies.ts'

const show = ({ methods, ...contact }: ContactRow): Static<typeof Contact> => ({
  ...contact,
  methods: methods.map((method) => ({ ...method, notice: judgePhone(method.address).why })),
})

const schema = { tags: ['contacts'] }

export function registerContacts(app: ApiServer, context: ApiContext): void {
  addReads(app, context)
  addCreation(app, context)
  addChange(app, context)
  addDeletion(app, context)
}

function addReads(app: ApiServer, context: ApiContext): void {
  app.get(
    '/contacts',
    {
      config: { needs: 'read' },
      schema: {
        ...schema,
        summary: 'List contacts',
        querystring: OwnedListQuery,
        response: { 200: listOf(Contact) },
      },
    },
    async (request) => showList(context, request, listContacts, show),
  )

  app.get(
    '/contacts/:id',
    {
      config: { needs: 'read' },
      schema: { ...schema, summary: 'Show a contact', params: ById, response: { 200: Contact } },
    },
    async (request) => {
      const whose = request.identity.customer_id
      return show(await read(context, whose, (sql) => known(sql, whose, request.params.id)))
    },
  )
}

function addCreation(app: ApiServer, context: ApiContext): void {
  app.post(
    '/contacts',
    {
      config: { needs: 'write' },
      schema: { ...schema, summary: 'Create a contact', body: NewContact, response: { 201: Contact } },
    },
    async (request, reply) => {
      const customer_id = customerOf(request, request.body.customer_id)
      await read(context, customer_id, (sql) => readNumbers(sql, customer_id, request.body.methods, []))
      const { name, methods } = request.body
      return change(
        context,
        { request, reply: reply.code(201), action: 'contact.create', whose: customer_id },
        async (sql) => {
          await checkMethods(sql, customer_id, methods)
          const contact = {
            id: uuidv7(context.runtime),
            customer_id,
            name,
            methods: withIds(context, methods, []),
          }
          await insertContact(sql, contact)
          return {
            body: show(contact),
            object: `contact ${contact.id}`,
            customer_id,
            detail: { name, methods },
          }
        },
      )
    },
  )
}

function addChange(app: ApiServer, context: ApiContext): void {
  app.patch(
    '/contacts/:id',
    {
      config: { needs: 'write' },
      schema: {
        ...schema,
        summary: 'Change a contact',
        description: `\`methods\` replaces all phones. ${pagedAtOnce}`,
        params: ById,
        body: ContactChange,
        response: { 200: Contact },
      },
    },
    async (request, reply) => {
      const whose = request.identity.customer_id
      const { name, methods } = request.body
      if (methods !== undefined)
        await read(context, whose, async (sql) => {
          const { customer_id, methods: before } = await known(sql, whose, request.params.id)
          await readNumbers(sql, customer_id, methods, before)
        })
      return change(context, { request, reply, action: 'contact.change', whose }, async (sql) => {
        const before = await knownForChange(sql, whose, request.params.id)
        if (methods !== undefined) await checkMethods(sql, before.customer_id, methods)
        const contact = {
          ...before,
          name: name ?? before.name,
          methods: methods === undefined ? before.methods : withIds(context, methods, before.methods),
        }
        // Before the methods change: whoever takes a step locks its incident first, and the methods after it.
        if (methods !== undefined)
          await amendPaging(
            sql,
            contact.customer_id,
            await monitorIdsWithContact(sql, contact.customer_id, contact.id),
          )
        await replaceContact(sql, contact)
        const { id, customer_id } = contact
        return { body: show(contact), object: `contact ${id}`, customer_id, detail: request.body }
      })
    },
  )
}

function addDeletion(app: ApiServer, context: ApiContext): void {
  app.delete(
    '/contacts/:id',
    {
      config: { needs: 'write' },
      schema: {
        ...schema,
        summary: 'Delete a contact',
        description: 'Refused while the contact is in an escalation policy.',
        params: ById,
        response: { 204: Type.Null() },
      },
    },
    async (request, reply) => {
      const whose = request.identity.customer_id
      await change(context, { request, reply, action: 'contact.delete', whose }, async (sql) => {
        const contact = await knownForChange(sql, whose, request.params.id)
        const policies = await policiesWithContact(sql, contact.customer_id, contact.id)
        if (policies.length > 0)
          throw new MailscoutError(
            'CONFLICT',
            `The contact is in the escalation of ${policies.join(', ')}: take it out there first`,
          )
        await deleteContact(sql, contact.customer_id, contact.id)
        return { body: null, object: `contact ${contact.id}`, customer_id: contact.customer_id }
      })
      return reply.code(204).send(null)
    },
  )
}

const known = async (sql: Sql, whose: Whose, id: string): Promise<ContactRow> =>
  found(await findContact(sql, whose, id), 'contact')

const knownForChange = (sql: Sql, whose: Whose, id: string): Promise<ContactRow> =>
  readLocked(
    () => known(sql, whose, id),
    ({ customer_id }) => lockContactForChange(sql, customer_id, id),
  )

/**
 * Replaces typed numbers by their stored form, before the audit log or a repeated request sees them. Numbers
 * that the contact already has are kept as they are, even if they look wrong.
 */
async function readNumbers(
  sql: Sql,
  customerId: string,
  methods: ContactMethod[],
  before: readonly ContactMethod[],
): Promise<void> {
  const country = (await findCustomer(sql, customerId, customerId))?.country ?? null
  const faults: FieldFault[] = []
  for (const [index, method] of methods.entries()) {
    if (before.some(({ address }) => address === method.address)) continue
    try {
      method.address = readPhone(method.address, country)
    } catch (error) {
      faults.push({ field: `methods.${index}.address`, message: errorMessage(error) })
    }
  }
  if (faults.length > 0) throw new RequestFault(faults)
}

async function checkMethods(sql: Sql, customerId: string, methods: ContactMethod[]): Promise<void> {
  const level = await levelOf(sql, customerId)
  for (const [index, { kind, address }] of methods.entries()) {
    if (!level.channels.includes(kind))
      throw fieldFault(
        `methods.${index}.kind`,
        `is not granted by the service level ${level.name}`,
        'SERVICE_LEVEL_EXCEEDED',
      )
    if (methods.findIndex((other) => other.kind === kind && other.address === address) !== index)
      throw fieldFault(`methods.${index}.address`, 'is there twice: each page would be sent twice')
  }
}

/** Methods that the contact already had keep their ids. */
const withIds = (context: ApiContext, methods: ContactMethod[], before: ContactRow['methods']) =>
  methods.map(({ kind, address }) => ({
    id: before.find((old) => old.kind === kind && old.address === address)?.id ?? uuidv7(context.runtime),
    kind,
    address,
  }))
