-- A rehearsal of an escalation policy. `customer_id` is the policy's owner, which may be the team.
create table drills (
  customer_id uuid not null references customers (id),
  id uuid primary key,
  -- The result outlives the policy and the monitor, so neither is a foreign key.
  escalation_policy_id uuid not null,
  monitor_id uuid,
  name text not null,
  code text not null,
  -- Null at the policy's own pace.
  max_wait_s int,
  -- The paid messages that were planned, for the limits.
  sms int not null,
  calls int not null,
  -- The contacts' names by address, because a drill is often followed by a corrected number.
  names jsonb not null,
  started_at timestamptz not null,
  started_by text not null,
  ends_at timestamptz not null,
  -- Null unless a person has ended it, at `ends_at`.
  ending text check (ending in ('acknowledged', 'stopped')),
  ended_by text
);
create index drills_by_customer on drills (customer_id, id desc);
alter table drills enable row level security, force row level security;
create policy customer on drills using (customer_matches(customer_id));
grant select, insert, update on drills to mailscout_app;

-- Null for a drill.
alter table escalations alter column monitor_id drop not null;

alter table pages add column drill_id uuid;
create index pages_by_drill on pages (drill_id) where drill_id is not null;
