/** How to put an item into each queue, for the test that makes one fail in all of them. */
import { noOutcome } from '../../../coordinator/features/imports/core/rows.ts'
import { accountOf, type ImapMailbox } from '../../../coordinator/settings/imap-mailbox.ts'
import type { SqlPool } from '../../../coordinator/store/db/connection.ts'
import { newId, type WatchedMonitor } from '../../support/samples/watched-monitor.ts'

type Added = {
  /** A condition on the item's row, `old`. */
  row: string
  /** The fault's name. */
  name: string
}

/** Each monitor has a customer of its own, and both are called `name`. */
type AddItem = (sql: SqlPool, monitor: WatchedMonitor, name: string) => Promise<Added>

export const mailbox: ImapMailbox = {
  address: 'dmarc@example.org',
  user: 'dmarc',
  password: 'secret',
  // Nothing listens there, which is a problem of the mailbox and no error.
  imap: { host: '127.0.0.1', port: 1, tls: 'implicit' },
  folder: 'INBOX',
}

const ofMonitor = ({ id }: WatchedMonitor, title: string, name: string, column = 'monitor_id'): Added => ({
  row: `old.${column} = '${id}'`,
  name: `${title} for ${name} (${name})`,
})

async function addIncident(sql: SqlPool, monitor: WatchedMonitor): Promise<string> {
  const id = await monitor.goDown()
  await sql`update incidents set diagnose_at = 'infinity' where id = ${id}`
  await sql`update pages set state = 'accepted', accepted_at = now() where incident_id = ${id}`
  return id
}

async function addNotification(sql: SqlPool, monitor: WatchedMonitor, title: string, name: string) {
  const id = await addIncident(sql, monitor)
  return { id, row: `old.incident_id = '${id}'`, name: `${title} for +61400000001 (${name})` }
}

const addImportRow =
  (state: string): AddItem =>
  async (sql, _monitor, name) => {
    const id = newId()
    const actor = { key_id: newId(), scope: 'operator', customer_id: null, name: 'the operator' }
    const request = { customer: { name: `New ${name}` }, monitors: [], discover: { domain: name, types: [] } }
    await sql`
      insert into imports (id, service_level, ignored_columns, actor)
      values (${id}, 'standard', '[]', ${sql.json(actor)})`
    await sql`
      insert into import_rows (import_id, number, customer, subject, state, request, outcome)
      values (${id}, 2, ${name}, ${name}, ${state}, ${sql.json(request)}, ${sql.json(noOutcome)})`
    return { row: `old.import_id = '${id}'`, name: `Import for row 2 (${name})` }
  }

/** These have one item only. */
export const singleItemQueues = ['rollups', 'report mailbox']

export const addItemTo: Record<string, AddItem> = {
  async assign(sql, monitor, name) {
    await sql`update monitors set assign_at = now() where id = ${monitor.id}`
    return ofMonitor(monitor, 'Assignment', name, 'id')
  },
  async judge(sql, monitor, name) {
    await sql`update monitor_states set judge_at = now() where monitor_id = ${monitor.id}`
    return ofMonitor(monitor, 'Evaluation', name)
  },
  async escalate(sql, monitor, name) {
    const id = await addIncident(sql, monitor)
    // The next incident runs the engine, so the earlier ones are requested again.
    await sql`
      insert into alert_reviews (customer_id, owner_id, subject_id)
      select customer_id, owner_id, subject_id from escalations`
    return { ...ofMonitor(monitor, 'Alerting', name), row: `old.subject_id = '${id}'` }
  },
  async notifications(sql, monitor, name) {
    const added = await addNotification(sql, monitor, 'Notification', name)
    await sql`update pages set state = 'pending' where incident_id = ${added.id}`
    return added
  },
  async receipts(sql, monitor, name) {
    const added = await addNotification(sql, monitor, 'Delivery receipt', name)
    await sql`update pages set gateway = 'kannel', receipt_due_at = now() where incident_id = ${added.id}`
    return added
  },
  async 'step retries'(sql, monitor, name) {
    await sql`
      insert into step_retries (customer_id, monitor_id, step, entries)
      values (${monitor.customerId}, ${monitor.id}, 'lost mail', '[]')`
    return {
      row: `old.monitor_id = '${monitor.id}'`,
      name: `Processing results for ${name} (${name}), lost mail`,
    }
  },
  async diagnoses(sql, monitor, name) {
    await sql`update incidents set diagnose_at = now() where id = ${await addIncident(sql, monitor)}`
    return ofMonitor(monitor, 'Diagnosis', name)
  },
  async signs(sql, monitor) {
    const key = `mail_system ${monitor.id}`
    await sql`insert into signs (key, sign) values (${key}, ${sql.json({ kind: 'mail_system', id: monitor.id })})`
    return { row: `old.key = '${key}'`, name: 'Signs of trouble' }
  },
  async 'early tests'(sql, monitor, name) {
    await sql`
      insert into early_tests (customer_id, monitor_id, server, sign_at, due_at)
      values (${monitor.customerId}, ${monitor.id}, '', now(), now())`
    return ofMonitor(monitor, 'Early test', name)
  },
  async surveys(sql, monitor, name) {
    await sql`
      insert into route_surveys (customer_id, monitor_id, due_at)
      values (${monitor.customerId}, ${monitor.id}, now())
      on conflict (customer_id, monitor_id) do update set due_at = now()`
    return ofMonitor(monitor, 'Route check', name)
  },
  async settings(sql, monitor, name) {
    await sql`update monitors set derive_at = now() where id = ${monitor.id}`
    return ofMonitor(monitor, 'Adjusting the settings', name, 'id')
  },
  async pauses(sql, monitor, name) {
    const pause = sql.json({ since_ms: 0, by: 'Ann', with_customer: false })
    await sql`update monitors set pause = ${pause}, resume_at = now() where id = ${monitor.id}`
    return ofMonitor(monitor, 'End of the pause', name, 'id')
  },
  async 'server windows'(sql, _monitor, name) {
    const id = newId()
    await sql`
      insert into server_windows (id, name, labels, addresses, selector, starts_at, ends_at, review_at)
      values (${id}, ${name}, '{}', '{}', ${id}, now() - interval '1 hour', now(), now())`
    return { row: `old.id = '${id}'`, name: `Server window for ${name}` }
  },
  async 'customer actions'(sql, { customerId }, name) {
    await sql`
      insert into customer_actions (customer_id, action, actor, requested_at, continued_at)
      values (${customerId}, 'resume', 'Ann', now(), now())`
    return { row: `old.customer_id = '${customerId}'`, name: `Change to all monitors for ${name}` }
  },
  async erasures(sql) {
    const id = newId()
    await sql`insert into customers (id, name, deleted_at) values (${id}, 'Gone', now())`
    await sql`insert into erasures (id, customer_id, kind) values (${id}, ${id}, 'customer')`
    return { row: `old.id = '${id}'`, name: `Erasure for the customer …${id.slice(-6)}` }
  },
  async findings(sql, monitor, name) {
    await sql`insert into finding_reviews (customer_id, monitor_id) values (${monitor.customerId}, ${monitor.id})`
    return ofMonitor(monitor, 'Review of warnings', name)
  },
  async 'warning summaries'(sql, { customerId, id, contactId }, name) {
    await sql`
      with warning as (
        insert into findings (customer_id, id, monitor_id, kind, key, urgency, facts, since, opened_at, flapping,
          notified, closed_at, close_reason)
        values (${customerId}, ${newId()}, ${id}, 'near_limit', '', 'normal', '{}', now(), now(), false, false,
          now(), 'cleared')
        returning id),
      method as (
        insert into contact_methods (customer_id, id, contact_id, kind, address)
        values (${customerId}, ${newId()}, ${contactId}, 'ntfy', 'topic') returning *)
      insert into gathered_warnings (customer_id, id, about_id, finding_id, contact_method_id, channel, address,
        alert, is_severe, needs_allowance, due_at)
      select customer_id, ${newId()}, customer_id, warning.id, method.id, kind, address, '{}', false, false, now()
      from warning, method`
    return { row: `old.customer_id = '${customerId}'`, name: `Summary of warnings for topic (${name})` }
  },
  async reporters(sql, { customerId }, name) {
    const id = newId()
    await sql`insert into reporters (id, customer_id, name, review_at) values (${id}, ${customerId}, 'mx', now())`
    return { row: `old.id = '${id}'`, name: `Review of server reports for mx (${name})` }
  },
  async destinations(sql, { customerId }, name) {
    await sql`insert into destination_states (customer_id, address, review_at) values (${customerId}, 'hook', now())`
    return { row: `old.customer_id = '${customerId}'`, name: `Review of warnings for hook (${name})` }
  },
  async losses(sql, monitor, name) {
    await sql`
      insert into loss_states (customer_id, monitor_id, due_at)
      values (${monitor.customerId}, ${monitor.id}, now())`
    return ofMonitor(monitor, 'Review of lost mail', name)
  },
  async domains(sql, { customerId }, name) {
    await sql`insert into domains (customer_id, name, due_at) values (${customerId}, 'own.example', now())`
    return { row: `old.customer_id = '${customerId}'`, name: `Domain check for own.example (${name})` }
  },
  async registries(sql, { customerId }, name) {
    await sql`insert into rdap_servers (origin) values (${name})`
    await sql`insert into registrations (name, turn, step, origin) values (${name}, ${customerId}, '{}', ${name})`
    return { row: `old.origin = '${name}'`, name: `Look-up of domain registrations for ${name}` }
  },
  async rollups(sql) {
    await sql`update history set rolled_up_until = date_trunc('hour', now()) - interval '3 hours'`
    return { row: 'true', name: 'Hourly history' }
  },
  async 'stale rollups'(sql, monitor, name) {
    await sql`
      insert into stale_rollups select ${monitor.customerId}, ${monitor.id}, rolled_up_until - interval '1 day'
      from history`
    return ofMonitor(monitor, 'Correction of the history', name)
  },
  'import look-ups': addImportRow('queued'),
  'import proposals': addImportRow('discovering'),
  imports: addImportRow('checking'),
  async 'report schedule'(sql, { customerId }, name) {
    await sql`update customers set report_recipients = '{it@example.org}' where id = ${customerId}`
    return { row: `old.id = '${customerId}'`, name: `Scheduling the monthly report for ${name}` }
  },
  async reports(sql, { customerId }, name) {
    await sql`insert into report_mails (customer_id, month) values (${customerId}, '2026-01')`
    return { row: `old.customer_id = '${customerId}'`, name: `Monthly report for ${name}` }
  },
  async 'report mailbox'(sql) {
    await sql`insert into report_mailbox (account) values (${accountOf(mailbox)})`
    return { row: 'true', name: 'Reading the report mailbox' }
  },
  async 'report review'(sql, { customerId }, name) {
    await sql`
      insert into report_domains (customer_id, name, review_at)
      values (${customerId}, 'own.example', now())`
    return {
      row: `old.customer_id = '${customerId}'`,
      name: `Review of DMARC and TLS reports for own.example (${name})`,
    }
  },
}
