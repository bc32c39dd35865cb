/** One customer at every limit at once, in awkward shapes. `scale` shrinks each count that has a limit. */
import { hourMs, isoTime } from '../../../common/durations.ts'
import { customerLimits as limits } from '../../../coordinator/core/access/customer-limits.ts'
import { weekdays } from '../../../coordinator/core/monitors/maintenance.ts'
import { openEscalations } from '../../../coordinator/store/alerting/reviews.ts'
import { addLargeInstallation } from '../../support/samples/large-installation.ts'
import type { Coordinator } from './coordinator.ts'
import { secret } from './outages.ts'

export const times = <T>(count: number, make: (index: number) => T): T[] =>
  Array.from({ length: Math.ceil(count) }, (_, index) => make(index))

const zones = Intl.supportedValuesOf('timeZone')
const timeOfDay = (ms: number) => isoTime(ms).slice(11, 16)

export const monitorsAt = (scale: number) => 20_000 * scale
const customerName = 'Customer 1'

/** Policies with the maximum number of people, and rotas whose overrides all overlap. */
function people(scale: number, sink: string) {
  const contacts = limits.contacts.max * scale
  const schedules = limits.schedules.max * scale
  const contact = (index: number) => `Contact ${index % contacts}`
  const nowMs = Date.now()
  return {
    contacts: times(contacts, (index) => ({
      name: contact(index),
      methods: times(10, (method) => ({ kind: 'webhook', address: `${sink}${index}/${method}`, secret })),
    })),
    schedules: times(schedules, (index) => ({
      name: `Rota ${index}`,
      time_zone: zones[index],
      rotation: 'daily',
      handover_time: '02:30',
      start_date: '2020-01-01',
      hours: { days: weekdays, from: '09:00', to: '08:00' },
      contacts: times(50, (turn) => contact(index + turn)),
      overrides: times(200, (layer) => ({
        contact: contact(index + layer),
        starts_at: isoTime(nowMs + layer * 60_000),
        ends_at: isoTime(nowMs + (200 - layer) * 24 * hourMs),
      })),
    })),
    // One already exists.
    escalation_policies: times(limits.escalation_policies.max * scale - 1, (index) => ({
      name: `Policy ${index}`,
      steps: times(20, (step) => ({
        after_s: step * 600,
        contacts: times(20, (place) => contact(index + step * 20 + place)),
        schedules: times(5, (place) => `Rota ${(index + step + place) % schedules}`),
      })),
    })),
  }
}

/**
 * Windows that run back to back all week. The first few start in six hours and cover different monitors, so
 * that few monitors share the same set.
 */
function windows(scale: number, monitorIds: readonly string[]) {
  // One already exists.
  const count = limits.maintenance_windows.max * scale - 1
  const firstMs = Date.now() + 6 * hourMs
  const lengthMs = Math.ceil((24 * 60) / count) * 60_000
  return times(count, (index) => ({
    name: `Window ${index}`,
    weekly: {
      days: weekdays,
      start_time: timeOfDay(firstMs + index * lengthMs),
      duration_s: lengthMs / 1000,
      time_zone: 'UTC',
    },
    ...(index < 9 * scale && {
      monitor_ids: monitorIds
        .slice(-1000)
        .filter((_, place) => (place >> index) % 2 === 1)
        .slice(-500),
    }),
  }))
}

export async function addWorstCustomer({ admin, api }: Coordinator, scale: number, sink: string) {
  const monitors = monitorsAt(scale)
  await addLargeInstallation(admin, {
    monitors,
    customers: 1,
    resultsPerLocation: 1,
    pastIncidents: monitors,
  })
  await admin`update probes set last_seen_at = now() + interval '1 day'`
  const [{ id: customer_id } = { id: '' }] = await admin<{ id: string }[]>`select id from customers`
  const monitorIds = (await admin<{ id: string }[]>`select id from monitors order by id`).map(({ id }) => id)
  const { escalation_policies, ...others } = people(scale, sink)
  for (const lists of [others, { escalation_policies }])
    await api.post('/v1/config/apply', { customers: [{ name: customerName, ...lists }] })
  await admin`
    insert into mail_systems (customer_id, id, name)
    select ${customer_id}, gen_random_uuid(), 'System ' || n
    from generate_series(1, ${limits.mail_systems.max * scale}::int) n`
  await admin`
    update monitors m set mail_system_id = systems[1 + (place - 1) / ${limits.system_monitors.max}],
      escalation_policy_id = policies[1 + place % cardinality(policies)]
    from (select id, row_number() over (order by id desc)::int as place from monitors) placed,
      (select array(select id from mail_systems order by id desc) as systems,
        array(select id from escalation_policies where name like 'Policy%') as policies) lists
    where m.id = placed.id`
  for (const window of windows(scale, monitorIds))
    await api.post('/v1/maintenance-windows', { customer_id, ...window })
  await admin`
    insert into maintenance_windows (customer_id, id, version, name, monitor_ids, schedule,
      valid_from, valid_until)
    select customer_id, id, 1 + n, name, monitor_ids, schedule, now() - (n + 1) * interval '1 hour',
      now() - n * interval '1 hour'
    from maintenance_windows, generate_series(1, 9) n`
  await admin`update maintenance_windows set version = 11 where valid_until is null`
  await admin`
    insert into api_keys (id, customer_id, scope, secret_hash)
    select gen_random_uuid(), ${customer_id}, 'read', ''
    from generate_series(2, ${limits.api_keys.max * scale}::int)`
  await admin`
    with people as (
      insert into api_keys (id, customer_id, scope, secret_hash, name, subject)
      select gen_random_uuid(), ${customer_id}, 'read', '', 'Person ' || n, 'account:' || n
      from generate_series(1, ${limits.accounts.max * scale}::int) n returning id, customer_id)
    insert into accounts (id, customer_id, email) select id, customer_id, id || '@example.com' from people`
  const shown = monitorIds.slice(-50).map((monitor_id, index) => ({ monitor_id, name: `Service ${index}` }))
  for (let page = 0; page < limits.status_pages.max; page++)
    await api.post('/v1/status-pages', {
      customer_id,
      title: 'Status',
      slug: `page-${page}`,
      published: true,
      monitors: shown,
    })
  await admin`
    insert into status_updates (customer_id, id, status_page_id, title, state, text)
    select customer_id, gen_random_uuid(), id, 'Notice', 'info', repeat('x', 1000)
    from status_pages, generate_series(1, ${500 * scale}::int)`
  await admin`vacuum analyze`
  const { key } = await api.post<{ key: string }>('/v1/api-keys', { customer_id, scope: 'customer' })
  return { id: customer_id, name: customerName, key }
}

/** A tenth of the monitors go down at one server, which makes them one group for alerting. */
export async function openIncidents(
  { admin }: Coordinator,
  customerId: string,
  scale: number,
): Promise<void> {
  await admin`
    insert into incidents (customer_id, id, monitor_id, code, kind, since_at, opened_at, down_at, cause,
      vantages, server)
    select customer_id, gen_random_uuid(), id, 'W' || row_number() over (), 'down', now(), now(), now(),
      '{"outcome":"timeout","place":null,"text":"mail accepted, not back in 10 min","facts":{"code":"nothing"}}',
      '[]', '192.0.2.1'
    from monitors m where customer_id = ${customerId}
      and not exists (select from incidents where monitor_id = m.id and resolved_at is null)
    order by id desc limit ${monitorsAt(scale) / 10}`
}

/** Ends all maintenance and starts the escalations, so that each incident is due at 250 webhooks. */
export async function startAlerts({ admin }: Coordinator, customerId: string): Promise<void> {
  await admin`update maintenance_windows set valid_until = now() where valid_until is null`
  const open = await admin<{ id: string }[]>`
    select id from incidents where customer_id = ${customerId} and resolved_at is null`
  await openEscalations(
    admin,
    open.map(({ id }) => id),
  )
}
