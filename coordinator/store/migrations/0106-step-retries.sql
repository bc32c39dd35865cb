-- The steps after ingest that have failed, with the records for which they are still to be done.
create table step_retries (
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
create index step_retries_due on step_retries (due_at);
create index step_retries_since on step_retries (since_at);

grant select, insert, update, delete on step_retries to mailscout_app;
alter table step_retries enable row level security;
alter table step_retries force row level security;
create policy customer on step_retries using (customer_matches(customer_id));
