-- One record for each subject (an incident or an escalating warning) and owner (its customer or the team).
create table escalations (
  -- The subject's customer.
  customer_id uuid not null,
  subject_id uuid not null,
  owner_id uuid not null,
  monitor_id uuid not null,
  -- core/alerting/inputs.ts
  progress jsonb not null default '{}',
  acknowledged_at timestamptz,
  acknowledged_by text,
  -- Whether maintenance holds it. Null until the engine has looked at it.
  held boolean,
  is_live boolean not null default true,
  primary key (subject_id, owner_id)
);
create index escalations_live on escalations (owner_id) where is_live;
create index escalations_live_by_customer on escalations (customer_id) where is_live;
create index escalations_unreached on escalations (subject_id) where progress ? 'unreached';

-- When the engine is to look. Others only add rows, so they never wait for it. Without a subject: after an
-- edit, at all of that customer and owner.
create table alert_reviews (
  customer_id uuid not null,
  owner_id uuid not null,
  subject_id uuid,
  due_at timestamptz not null default now()
);
create index alert_reviews_due on alert_reviews (due_at);
create index alert_reviews_by_owner on alert_reviews (owner_id, subject_id);

grant select, insert, update, delete on escalations, alert_reviews to mailscout_app;
alter table escalations enable row level security;
alter table escalations force row level security;
create policy customer on escalations using (customer_matches(customer_id)) with check (customer_matches(customer_id));
alter table alert_reviews enable row level security;
alter table alert_reviews force row level security;
create policy customer on alert_reviews using (customer_matches(customer_id)) with check (customer_matches(customer_id));

alter table escalation_policies add column repeat_until_acknowledged boolean not null default false;
alter table incidents add column server_name text;
alter table findings add column escalates boolean not null default false;
update findings set escalates = true where escalation is not null;
-- The counts that the mass-outage hold last saw.
alter table fleet add column counts jsonb;

-- `customer_id` is the owner, so the team's notifications are about incidents of another. The engine's lock
-- now keeps a notification from being written twice, and a failed one may be written again.
alter table pages
  drop constraint pages_customer_id_incident_id_fkey,
  drop constraint pages_once,
  -- The customer that it is about.
  add column about_id uuid,
  -- The incidents that it names as down. Null: only its own.
  add column listed uuid[];
alter table pages rename column is_held to is_update;
update pages set incident_id = team_incident_id where team_incident_id is not null;
update pages set about_id = coalesce((facts #>> '{customer,id}')::uuid, customer_id)
where created_at > now() - interval '2 days' or state in ('pending', 'sending');

-- The rest carries over what is under way.
create temporary table owned on commit drop as
select i.*, i.customer_id as owner_id, false as is_team from incidents i
where resolved_at is null or joined_incident_id is not null
  or id in (select incident_id from pages where state in ('pending', 'sending'))
union all
select i.*, '00000000-0000-7000-8000-000000000005', true from incidents i where has_team;

insert into escalations (customer_id, subject_id, owner_id, monitor_id, acknowledged_at, acknowledged_by, held,
  is_live, progress)
select o.customer_id, o.id, o.owner_id, o.monitor_id,
  case when is_team then team_acknowledged_at when is_own then acknowledged_at end,
  case when is_team then team_acknowledged_by when is_own then acknowledged_by end,
  -- The team's past outages were reported a moment after they were stored.
  case when not (is_team and team_due_at is not null and resolved_at is not distinct from opened_at)
    then held and not is_mass_held end,
  resolved_at is null or is_team and team_due_at is not null or told.is_queued,
  jsonb_strip_nulls(jsonb_build_object(
    'last', last.step,
    'asked', told.asked,
    'screened', case when not held or is_mass_held then kind end,
    'hold', case when is_mass_held then 'mass outage' when held and last.step is null then '{}' end,
    'past', case when told.is_past_waiting then 'waiting' end,
    'joined', case when not is_team then joined_incident_id end,
    'lacks_policy', case when exists (
      select from incident_events e
      where e.customer_id = o.customer_id and e.incident_id = o.id and e.type = 'no_policy') then true end,
    'alerted_ms', floor(extract(epoch from case when is_team then team_alerted_at end) * 1000)))
from owned o
left join lateral (
  select jsonb_build_object('step', step, 'round', round, 'taken_ms', floor(extract(epoch from at) * 1000)) as step
  from (
    select (detail->>'step')::int as step, (detail->>'round')::int as round, at from incident_events e
    where e.customer_id = o.customer_id and e.incident_id = o.id and detail ? 'step' and type = any(
      case when is_team then '{team_alerted,team_unreached}' else '{paged,nobody_to_page}' end::text[])
    union all
    select step, round, created_at from pages p
    where p.incident_id = o.id and p.customer_id = o.owner_id and p.kind = 'down') taken
  order by round desc, taken.step desc, at limit 1) last on true
cross join lateral (
  select jsonb_object_agg(address, floor(extract(epoch from created_at) * 1000) order by created_at)
      filter (where p.kind = 'down') as asked,
    coalesce(bool_or(state in ('pending', 'sending')), false) as is_queued,
    bool_or(p.kind = 'past' and state = 'pending' and attempts = 0 and due_at > now()) as is_past_waiting
  from pages p where p.incident_id = o.id and p.customer_id = o.owner_id) told
cross join lateral (
  -- Until its customer is alerted, an unconfirmed incident shows the operator's acknowledgement.
  select kind = 'down' or put_off_at is null or last.step is not null as is_own,
    held and exists (
      select from incident_events e
      where e.customer_id = o.customer_id and e.incident_id = o.id and e.type = 'page_held_by_fleet_guard'
        and e.at > now() - interval '1 day') as is_mass_held) flags;

-- A joined incident had no notifications of its own. It was named in those that its leader sent afterwards.
insert into pages (customer_id, id, incident_id, kind, step, round, recipient, contact_method_id, channel, address,
  text, state, due_at, created_at, accepted_at, gateway, merged_into)
select distinct on (i.id, p.address) p.customer_id, (left(p.id::text, 19) || right(gen_random_uuid()::text, 17))::uuid,
  i.id, 'down', p.step, p.round, p.recipient, p.contact_method_id, p.channel, p.address, p.text, p.state, p.due_at,
  p.created_at, p.accepted_at, p.gateway, coalesce(p.merged_into, p.id)
from incidents i
join pages p on p.customer_id = i.customer_id and p.incident_id = any(i.told_with)
where i.resolved_at is null and p.kind in ('down', 'resolved') and p.state = 'accepted' and p.created_at >= i.down_at
  and p.channel not in ('webhook', 'pagerduty')
order by i.id, p.address, p.created_at desc;

-- What was waiting for a summary, a hold or another notification is decided again.
delete from pages p
where state = 'pending' and doubts = 0 and recipient <> 'operator' and incident_id is not null
  and kind in ('down', 'resolved', 'past', 'reminder', 'acknowledged')
  and (merged_into is not null or attempts = 0 and (is_update or due_at > now()))
  and not exists (select from phone_links l where l.page_id = p.id);
update pages set merged_into = null where merged_into is not null and state in ('pending', 'sending');

insert into escalations (customer_id, subject_id, owner_id, monitor_id, held, progress)
select f.customer_id, f.id, p.customer_id, f.monitor_id, false, jsonb_build_object(
  'last', (jsonb_agg(jsonb_build_object('step', step, 'round', round,
    'taken_ms', floor(extract(epoch from p.created_at) * 1000)) order by p.created_at desc))->0,
  'asked', jsonb_object_agg(address, 0))
from findings f join pages p on p.finding_id = f.id and p.kind = 'warning' and p.facts ? 'escalates'
where f.escalates group by f.customer_id, f.id, p.customer_id;
insert into finding_reviews (customer_id, monitor_id)
select distinct customer_id, monitor_id from findings where escalates and closed_at is null;

insert into alert_reviews (customer_id, owner_id, subject_id)
select customer_id, owner_id, subject_id from escalations where is_live;

alter table findings drop column escalation;
alter table pages drop column team_incident_id, drop column server;
alter table incidents
  drop column next_step, drop column next_round, drop column next_step_at, drop column held, drop column amended,
  drop column joined_incident_id, drop column told_with, drop column reminded_at,
  drop column has_team, drop column team_step, drop column team_round, drop column team_due_at,
  drop column team_alerted_at, drop column team_acknowledged_at, drop column team_acknowledged_by;
create index incidents_unjudged on incidents (opened_at) where kind = 'unconfirmed' and resolved_at is null;

-- A row that is merged into another is only an entry of the notification log, and is never sent itself.
drop index pages_due, pages_due_by_sms, pages_due_otherwise, pages_due_to_operator, pages_capped;
create index pages_due on pages (due_at) where state in ('pending', 'sending') and merged_into is null;
create index pages_capped on pages (about_id, channel, accepted_at)
  where channel in ('email', 'voice') and merged_into is null;
create index pages_by_customer on pages (customer_id, incident_id);
create index pages_unreached on pages (address, created_at) where kind in ('unreached', 'unreached_over');
