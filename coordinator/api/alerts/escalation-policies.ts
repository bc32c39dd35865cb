import { Type } from 'typebox'
import { MailscoutError } from '../../../common/errors.ts'
import { uuidv7 } from '../../../common/runtime.ts'
import { NewPolicy, Policy, PolicyChange } from '../../contract/escalation-policies.ts'
import { ById, listOf, OwnedListQuery } from '../../contract/schemas.ts'
import type { PolicyStep } from '../../core/escalation.ts'
import { fieldFault, found } from '../../manage/faults.ts'
import { requireCustomer } from '../../manage/known-customer.ts'
import { lockContacts } from '../../store/alerts/contacts.ts'
import {
  deleteEscalationPolicy,
  type EscalationPolicyRow,
  findEscalationPolicy,
  insertEscalationPolicy,
  listEscalationPolicies,
  lockEscalationPolicyForChange,
  monitorIdsWithPolicy,
  monitorsWithPolicy,
  replaceEscalationPolicy,
} from '../../store/alerts/escalation-policies.ts'
import { amendPaging } from '../../store/alerts/incident-steps.ts'
import type { Sql } from '../../store/db/connection.ts'
import type { Whose } from '../../store/db/listing.ts'
import { change, readLocked } from '../change.ts'
import { type ApiContext, type ApiServer, customerOf, read, showList } from '../context.ts'

/** The effect of every change of who is paged. */
export const pagedAtOnce =
  'In an open incident that nobody has acknowledged, anyone already due after the change and not yet ' +
  'paged is paged now.'

const schema = { tags: ['escalation-policies'] }

export function registerEscalationPolicies(app: ApiServer, context: ApiContext): void {
  addReads(app, context)
  addCreation(app, context)
  addChange(app, context)
  addDeletion(app, context)
}

function addReads(app: ApiServer, context: ApiContext): void {
  app.get(
    '/escalation-policies',
    {
      config: { needs: 'read' },
      schema: {
        ...schema,
        summary: 'List escalation policies',
        querystring: OwnedListQuery,
        response: { 200: listOf(Policy) },
      },
    },
    async (request) => showList(context, request, listEscalationPolicies, (row) => row),
  )

  app.get(
    '/escalation-policies/:id',
    {
      config: { needs: 'read' },
      schema: { ...schema, summary: 'Show an escalation policy', params: ById, response: { 200: Policy } },
    },
    async (request) => {
      const whose = request.identity.customer_id
      return read(context, whose, (sql) => known(sql, whose, request.params.id))
    },
  )
}

function addCreation(app: ApiServer, context: ApiContext): void {
  app.post(
    '/escalation-policies',
    {
      config: { needs: 'write' },
      schema: {
        ...schema,
        summary: 'Create an escalation policy',
        description: 'It pages nobody before a monitor names it as `escalation_policy_id`.',
        body: NewPolicy,
        response: { 201: Policy },
      },
    },
    async (request, reply) => {
      const customer_id = customerOf(request, request.body.customer_id)
      const { name, steps, repeat = 0 } = request.body
      const policy = { id: uuidv7(context.runtime), customer_id, name, steps, repeat }
      const options = {
        request,
        reply: reply.code(201),
        action: 'escalation_policy.create',
        whose: customer_id,
      }
      return change(context, options, async (sql) => {
        await requireCustomer(sql, customer_id)
        await checkSteps(sql, customer_id, steps)
        await insertEscalationPolicy(sql, policy)
        return { body: policy, object: `escalation_policy ${policy.id}`, customer_id, detail: request.body }
      })
    },
  )
}

function addChange(app: ApiServer, context: ApiContext): void {
  app.patch(
    '/escalation-policies/:id',
    {
      config: { needs: 'write' },
      schema: {
        ...schema,
        summary: 'Change an escalation policy',
        description: `\`steps\` replaces all steps. ${pagedAtOnce}`,
        params: ById,
        body: PolicyChange,
        response: { 200: Policy },
      },
    },
    async (request, reply) => {
      const whose = request.identity.customer_id
      return change(context, { request, reply, action: 'escalation_policy.change', whose }, async (sql) => {
        const policy = { ...(await knownForChange(sql, whose, request.params.id)), ...request.body }
        if (request.body.steps !== undefined) await checkSteps(sql, policy.customer_id, policy.steps)
        await replaceEscalationPolicy(sql, policy)
        const { id, customer_id } = policy
        await amendPaging(sql, customer_id, await monitorIdsWithPolicy(sql, customer_id, id))
        return { body: policy, object: `escalation_policy ${id}`, customer_id, detail: request.body }
      })
    },
  )
}

function addDeletion(app: ApiServer, context: ApiContext): void {
  app.delete(
    '/escalation-policies/:id',
    {
      config: { needs: 'write' },
      schema: {
        ...schema,
        summary: 'Delete an escalation policy',
        description: 'Refused while monitors use it.',
        params: ById,
        response: { 204: Type.Null() },
      },
    },
    async (request, reply) => {
      const whose = request.identity.customer_id
      await change(context, { request, reply, action: 'escalation_policy.delete', whose }, async (sql) => {
        const { id, customer_id } = await knownForChange(sql, whose, request.params.id)
        const monitors = await monitorsWithPolicy(sql, customer_id, id)
        if (monitors.length > 0)
          throw new MailscoutError(
            'CONFLICT',
            `Monitors use this policy: give ${monitors.join(', ')} another one first`,
          )
        await deleteEscalationPolicy(sql, customer_id, id)
        return { body: null, object: `escalation_policy ${id}`, customer_id }
      })
      return reply.code(204).send(null)
    },
  )
}

const known = async (sql: Sql, whose: Whose, id: string): Promise<EscalationPolicyRow> =>
  found(await findEscalationPolicy(sql, whose, id), 'escalation policy')

/** The lock also keeps monitors from taking up a policy while it is being deleted. */
const knownForChange = (sql: Sql, whose: Whose, id: string): Promise<EscalationPolicyRow> =>
  readLocked(
    () => known(sql, whose, id),
    ({ customer_id }) => lockEscalationPolicyForChange(sql, customer_id, id),
  )

/** Throws unless every contact exists, belongs to this customer and has a phone. */
async function checkSteps(sql: Sql, customerId: string, steps: PolicyStep[]): Promise<void> {
  const reachable = await lockContacts(sql, customerId, [
    ...new Set(steps.flatMap((step) => step.contact_ids)),
  ])
  for (const [s, step] of steps.entries()) {
    for (const [c, contactId] of step.contact_ids.entries()) {
      if (!reachable.has(contactId))
        throw fieldFault(`steps.${s}.contact_ids.${c}`, 'is not a contact of this customer, or has no phone')
    }
  }
}
