-- Faults, the notices about probes and allowances, and failing destinations become warnings. What was sent
-- stays sent: its messages are linked to the warning, whose end then goes to the same destinations.

alter table destination_states
  add column id uuid primary key default time_ordered_id(),
  -- The latest failed attempt, and whether it failed permanently.
  add column failed_at timestamptz,
  add column is_rejected boolean not null default false,
  -- Set while it has a warning that is open, or whose end has not been sent.
  add column review_at timestamptz;
create index destination_states_to_review on destination_states (review_at) where review_at is not null;

-- A warning without any subject column is about the installation.
alter table findings
  add column probe_id uuid references probes (id),
  add column destination_id uuid references destination_states (id) on delete cascade,
  add column pending_seen_at timestamptz,
  add column gone_at timestamptz,
  drop constraint findings_subject,
  add constraint findings_subject check (num_nonnulls(monitor_id, reporter_id, probe_id, destination_id) <= 1);
create index findings_by_destination on findings (destination_id) where destination_id is not null;
create index findings_of_installation on findings (closed_at)
  where monitor_id is null and reporter_id is null and destination_id is null;
create unique index findings_open_of_others on findings (probe_id, destination_id, kind, key) nulls not distinct
  where closed_at is null and monitor_id is null and reporter_id is null;

-- The operator's warnings belong to the team (core/access/team.ts).

update pages set finding_id = (facts->>'fault_id')::uuid
where kind = 'fault' or kind = 'fault_over' and state in ('pending', 'sending') and merged_into is null;

insert into findings (customer_id, id, probe_id, kind, key, urgency, facts, since, opened_at, flapping, notified,
  pending_seen_at, gone_at)
select '00000000-0000-7000-8000-000000000005', id, probe_id, kind, key, 'normal',
  jsonb_build_object('key', key, 'name', name, 'text', text), since_at, since_at, false, is_sent,
  case when not is_sent then seen_at end, case when is_sent then gone_at end
from (
  select *, exists (select from pages where finding_id = f.id) as is_sent,
    case when kind in ('probe', 'inbox', 'relay') then subject::uuid end as probe_id,
    case when kind in ('probe', 'inbox', 'relay') then '' else subject end as key
  from installation_faults f) faults;

with problems (customer_id, kind, key, probe_id, destination_id, about_id, match, facts, since) as (
  select null::uuid, k.type, '', p.id, null::uuid, null::uuid, jsonb_build_object('name', p.name), '{}'::jsonb,
    null::timestamptz
  from notice_keys k
  left join domains d on k.type = 'probe_listed' and d.id = k.subject_id
  join probes p on p.id = coalesce(d.probe_id, k.subject_id)
  where k.type <> 'sms_exceeded'
  union all
  select null, type, subject_id::text, null, null, subject_id, '{}',
    jsonb_build_object('customer_id', subject_id, 'incident_id', null), null
  from notice_keys where type = 'sms_exceeded'
  union all
  select d.customer_id, problem.kind, '', null, d.id, d.customer_id, jsonb_build_object('address', d.address),
    jsonb_build_object('owner', coalesce(method.name, 'the operator'), 'contact_id', method.id,
      'channel', coalesce(method.kind, d.channel, 'destination'), 'address', d.address, 'reason', problem.reason),
    problem.since
  from destination_states d
  cross join lateral (values
    ('destination_disabled', d.disabled_reason, now()),
    -- One that failed again within a day of its last message got no new one.
    ('destination_failing', case when d.is_reported or exists (
      select from pages p
      where p.kind = 'destination_failing' and p.created_at > now() - interval '24 hours'
        and p.customer_id is not distinct from d.customer_id and p.facts->>'address' = d.address)
      then d.failing_reason end, d.failing_since)) problem (kind, reason, since)
  left join lateral (
    select c.id, c.name, m.kind from contact_methods m
    join contacts c on c.customer_id = m.customer_id and c.id = m.contact_id
    where m.customer_id = d.customer_id and m.address = d.address order by m.id limit 1) method on true
  where problem.reason is not null and (d.customer_id is null or method.id is not null)),
sent as materialized (
  select id, kind, customer_id, channel, facts, created_at from pages
  where kind in ('destination_disabled', 'destination_failing')
    or recipient = 'operator' and kind in ('probe_rejected', 'probe_listed', 'relay_capped', 'sms_exceeded')),
warnings as materialized (
  -- PagerDuty knows an alert by the id of its message, and the end resolves it by the id of the warning.
  select problems.*, coalesce(latest.ids[1], time_ordered_id()) as id, latest.ids, latest.facts as sent_facts,
    latest.created_at
  from problems cross join lateral (
    select array_agg(id order by channel = 'pagerduty' desc, id) as ids, (array_agg(facts))[1] as facts,
      min(created_at) as created_at
    from (
      select *, max(created_at) over () as newest from sent
      where sent.kind = problems.kind and sent.customer_id is not distinct from problems.about_id
        and sent.facts @> problems.match) messages
    where created_at > newest - interval '1 minute') latest
  -- A notice that reached nobody is detected anew.
  where latest.ids is not null or destination_id is not null),
linked as (
  update pages set finding_id = warnings.id from warnings where pages.id = any(warnings.ids)),
reviewed as (
  update destination_states set review_at = now() where id in (select destination_id from warnings))
insert into findings (customer_id, id, probe_id, destination_id, kind, key, urgency, facts, since, opened_at,
  flapping, notified)
select coalesce(customer_id, '00000000-0000-7000-8000-000000000005'), id, probe_id, destination_id, kind, key,
  'normal', facts || (coalesce(sent_facts, '{}') - 'type'), least(since, created_at, now()),
  coalesce(created_at, now()), false, true
from warnings;

drop table installation_faults, notice_keys;
drop index pages_about_faults;
alter table destination_states drop column is_reported;
alter table probes drop column rejection_alert_at;
alter table domains drop column alerted_at;
alter table customers drop column sms_exceeded_at;
