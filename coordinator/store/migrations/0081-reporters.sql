-- Reporters on mail servers (common/wire/server-report.ts), and what they say about test messages.

create table reporters (
  id uuid primary key,
  -- The owner. Null: the operator.
  customer_id uuid references customers (id),
  name text not null,
  created_at timestamptz not null default now(),
  -- The latest report, without its tests.
  state jsonb,
  reported_at timestamptz
);
create index reporters_by_customer on reporters (customer_id);
alter table reporters enable row level security, force row level security;
create policy customer on reporters using (customer_matches(customer_id));
grant select, insert, update, delete on reporters to mailscout_app;

-- A test is often reported before its result arrives, so whose it is can only be checked on reading.
create table reported_tests (
  test_id uuid not null,
  reporter_id uuid not null references reporters (id) on delete cascade,
  facts jsonb not null,
  reported_at timestamptz not null,
  primary key (test_id, reporter_id)
);
create index reported_tests_by_reporter on reported_tests (reporter_id, reported_at);
grant select, insert, update, delete on reported_tests to mailscout_app;

-- When an open incident's diagnosis is next compared with the evidence.
alter table incidents add column diagnose_at timestamptz not null default now();
create index incidents_to_diagnose on incidents (diagnose_at) where resolved_at is null;
