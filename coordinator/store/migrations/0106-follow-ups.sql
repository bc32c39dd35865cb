-- The steps after ingest that have failed, with the records for which they are still to be done.
create table follow_ups (
  customer_id uuid not null,
  monitor_id uuid not null,
  step text not null,
  entries jsonb not null,
  -- Changes when entries are added, so that a retry does not delete what it has not seen.
  revision uuid not null default gen_random_uuid(),
  since_at timestamptz not null default now(),
  added_at timestamptz not null default now(),
  due_at timestamptz not null default now(),
  primary key (monitor_id, step),
  foreign key (customer_id, monitor_id) references monitors on delete cascade
);
create index follow_ups_due on follow_ups (due_at);
create index follow_ups_since on follow_ups (since_at);

grant select, insert, update, delete on follow_ups to mailscout_app;
alter table follow_ups enable row level security;
alter table follow_ups force row level security;
create policy customer on follow_ups using (customer_matches(customer_id));
