-- Sorts by the time of creation, like the ids that the coordinator makes.
create function time_ordered_id() returns uuid language sql volatile as $$
  select encode(overlay(uuid_send(gen_random_uuid())
    placing substring(int8send((extract(epoch from clock_timestamp()) * 1000)::bigint) from 3) from 1), 'hex')::uuid
$$;

-- The mail domains of a customer's monitors. A row with a probe instead stands for that probe's addresses.
create table domains (
  id uuid primary key default time_ordered_id(),
  customer_id uuid references customers,
  probe_id uuid unique references probes,
  name text not null,
  -- core/domains/schedule.ts
  due_at timestamptz not null,
  ask_all boolean not null default true,
  repeats int not null default 0,
  last_probe_id uuid,
  asked_at timestamptz,
  checked_at timestamptz,
  -- core/domains/tally.ts. `summary` repeats the status of each check, for lists and metrics.
  tallies jsonb not null default '[]',
  summary jsonb not null default '{}',
  -- core/domains/records.ts
  records jsonb not null default '[]',
  -- When the operator was last told that this probe is listed.
  alerted_at timestamptz,
  unique (customer_id, name),
  unique (customer_id, id),
  check ((customer_id is null) <> (probe_id is null))
);
create index domains_due on domains (due_at);

-- The domain of each monitor that sends mail, and what its returned messages have shown.
create table domain_monitors (
  customer_id uuid not null,
  monitor_id uuid primary key,
  domain_id uuid not null,
  tallies jsonb not null default '[]',
  summary jsonb not null default '{}',
  -- core/domains/senders.ts
  senders jsonb not null default '[]',
  -- The latest one, without its results.
  sample jsonb,
  sampled_at timestamptz,
  foreign key (customer_id, monitor_id) references monitors,
  foreign key (customer_id, domain_id) references domains (customer_id, id)
);
create index domain_monitors_by_domain on domain_monitors (domain_id, sampled_at desc nulls last);

create table domain_changes (
  id uuid primary key,
  customer_id uuid not null,
  domain_id uuid not null,
  kind text not null,
  name text not null,
  before jsonb not null,
  after jsonb not null,
  -- The change was made between these two times.
  last_seen_at timestamptz not null,
  noticed_at timestamptz not null,
  foreign key (customer_id, domain_id) references domains (customer_id, id) on delete cascade
);
create index domain_changes_by_domain on domain_changes (domain_id, id);

-- Waits here for the coordinator that holds the probe's session.
create table domain_requests (
  domain_id uuid not null references domains on delete cascade,
  probe_id uuid not null references probes,
  request jsonb not null,
  created_at timestamptz not null default now(),
  primary key (domain_id, probe_id)
);

-- The first checks of existing monitors are spread over an hour.
insert into domains (customer_id, name, due_at)
  select customer_id, name, now() + random() * interval '1 hour' from (
    select distinct customer_id, lower(split_part(target->>'address', '@', 2)) as name from monitors
    where deleted_at is null and kind in ('roundtrip', 'mailbox')) as used
  where name ~ '^[a-z0-9.-]+$';
insert into domain_monitors (customer_id, monitor_id, domain_id)
  select m.customer_id, m.id, d.id from monitors m
  join domains d on d.customer_id = m.customer_id and d.name = lower(split_part(m.target->>'address', '@', 2))
  where m.deleted_at is null and m.kind in ('roundtrip', 'mailbox');

grant select, insert, update, delete on domains, domain_monitors, domain_changes, domain_requests
  to mailscout_app;
alter table domains enable row level security;
alter table domains force row level security;
create policy customer on domains using (customer_matches(customer_id));
alter table domain_monitors enable row level security;
alter table domain_monitors force row level security;
create policy customer on domain_monitors using (customer_matches(customer_id));
alter table domain_changes enable row level security;
alter table domain_changes force row level security;
create policy customer on domain_changes using (customer_matches(customer_id));
