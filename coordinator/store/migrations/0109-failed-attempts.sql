-- Why tests that are still running cannot send their message. It is only shown, and never evaluated.
create table failed_attempts (
  customer_id uuid not null,
  monitor_id uuid not null,
  probe_id uuid not null,
  test_id uuid not null,
  started_at timestamptz not null,
  failure jsonb not null,
  primary key (customer_id, monitor_id, probe_id, test_id)
);

grant select, insert, update, delete on failed_attempts to mailscout_app;
alter table failed_attempts enable row level security;
alter table failed_attempts force row level security;
create policy customer on failed_attempts using (customer_matches(customer_id));
