/** Customers with a history, their erasure, and what the database has before and after it. */
import { expect } from 'vitest'
import { erasureQueue } from '../../../coordinator/flow/access/erasures.ts'
import { startTeam } from '../alerting/team.ts'
import { codeIn, startPhones } from '../notifications/phones.ts'
import { newId } from '../samples/watched-monitor.ts'
import type { Json, TestApi } from './api.ts'
import { assignNext, continueCustomerAction, nextOf, reviewAlertsNext } from './queues.ts'

export type StoredRow = { table: string; line: string }

/** Every row of the database, with its binary values as text. */
async function dumpOf(admin: TestApi['admin']): Promise<StoredRow[]> {
  const tables = await admin`
    select relname::text from pg_class
    where relnamespace = 'public'::regnamespace and relkind in ('r', 'p') and not relispartition order by 1`
  const readable = (_: string, hex: string) => Buffer.from(hex, 'hex').toString('latin1')
  const rows: StoredRow[] = []
  for (const { relname: table } of tables)
    for (const { line } of await admin`select to_jsonb(t)::text as line from ${admin(table)} t`)
      rows.push({ table, line: line.replaceAll(/\\\\x([0-9a-f]+)/g, readable) })
  return rows
}

export const searchIn = async (admin: TestApi['admin'], pattern: RegExp): Promise<string[]> =>
  (await dumpOf(admin)).flatMap(({ table, line }) => (pattern.test(line) ? `${table}: ${line}` : []))

export async function startErasing() {
  const phones = await startPhones()
  const team = await startTeam(phones.api)
  const { must, api } = phones
  const { admin, context } = api

  async function post(path: string, body: object): Promise<Json> {
    const answer = await api.operator('POST', `/v1/${path}`, body, { 'idempotency-key': newId() })
    expect(answer.status, JSON.stringify(answer.body)).toBeLessThan(300)
    return answer.body
  }

  /** Does all the work that a deletion leaves. */
  async function settle(): Promise<void> {
    while (await continueCustomerAction(context)) {}
    while ((await assignNext(context)) || (await reviewAlertsNext(context))) {}
    await phones.sentAfter()
    // An escalation is looked at again some minutes after its end.
    for (let round = 0; round < 3 && (await admin`select from alert_reviews`).length > 0; round++) {
      await phones.sentAfter(600)
      while (await reviewAlertsNext(context)) {}
      await phones.sentAfter()
    }
  }

  /** Requests it, and does as much as can be done now. */
  async function tryErasing(id: string): Promise<Json> {
    await post(`deletions/${id}/erase`, {})
    await admin`update erasures set due_at = now() where id = ${id} and erased_at is null`
    while (await nextOf(erasureQueue)(context)) {}
    return (await must('GET', `deletions?search=${id}`)).data[0]
  }

  return {
    phones,
    team,
    post,
    dump: () => dumpOf(admin),
    settle,
    tryErasing,

    search: (pattern: RegExp) => searchIn(admin, pattern),

    async erase(id: string): Promise<Json> {
      await settle()
      const deletion = await tryErasing(id)
      expect(deletion).toMatchObject({ state: 'erased', name: null })
      return deletion
    },

    /** An outage that wakes a contact, who acknowledges it by SMS, and also the team. */
    async addCustomer(label: string, name: string, contact: string, phone: string) {
      const monitor = await team.watch(label, { isOwn: true })
      const { customerId: customer_id, contactId, policyId } = monitor
      await must('PATCH', `customers/${customer_id}`, { name, country: 'AU', labels: { owner: label } })
      const methods = [{ kind: 'sms', address: phone }]
      await must('PATCH', `contacts/${contactId}`, { name: contact, methods })
      const server_words = `250 Queued at mx.${label}.example for ${name}`
      await monitor.report('eu', [{ outcome: 'ok', agoS: 4830, detail: { server_words } }])
      await monitor.report('eu', [{ outcome: 'ok', agoS: 8430, detail: { server_words: `250 ${label}!` } }])
      const incidentId = await monitor.goDown(undefined, { mx: `mx.${label}.example`, server_words })
      const sms = (await phones.sentAfter()).find(({ to }) => to === phone)
      await phones.reply(phone, 'what?')
      await phones.reply(phone, `ACK ${codeIn(sms)}`)
      await monitor.evaluate()
      await phones.sentAfter()
      await monitor.recover()
      await phones.sentAfter()
      await post('sms-tests', { contact_id: contactId })
      const drill = await post('drills', { escalation_policy_id: policyId })
      await monitor.evaluate()
      await phones.sentAfter()
      await phones.reply(phone, `ACK ${drill.code}`)
      await monitor.evaluate()
      return { monitor, customer_id, contactId, policyId, incidentId, drillId: drill.id as string }
    },

    async deleteContact(one: { customer_id: string; contactId: string; policyId: string }): Promise<void> {
      const methods = [{ kind: 'sms', address: '+61400000077' }]
      const next = await post('contacts', { customer_id: one.customer_id, name: 'Successor', methods })
      const steps = [{ after_s: 0, contact_ids: [next.id] }]
      await must('PATCH', `escalation-policies/${one.policyId}`, { steps })
      await must('DELETE', `contacts/${one.contactId}`)
    },
  }
}

export type Erasing = Awaited<ReturnType<typeof startErasing>>
