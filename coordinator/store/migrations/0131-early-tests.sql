-- A sign of trouble stays for ten minutes after it has been handled, and keeps the same sign out meanwhile.
create table signs (
  key text primary key,
  sign jsonb not null,
  due_at timestamptz not null default now(),
  is_handled boolean not null default false
);
create index signs_due on signs (due_at);
grant select, insert, update, delete on signs to mailscout_app;

create table early_tests (
  customer_id uuid not null,
  monitor_id uuid not null,
  -- Where its last passed test went.
  server text not null,
  sign_at timestamptz not null,
  -- Null once the test has been ordered or dropped.
  due_at timestamptz,
  -- By then, its result has been evaluated.
  decided_at timestamptz,
  -- Each test moves this forward, which limits how many there are in a day.
  spent_until timestamptz not null default now(),
  primary key (customer_id, monitor_id),
  foreign key (customer_id, monitor_id) references monitors(customer_id, id)
);
create index early_tests_due on early_tests (due_at) where due_at is not null;
create index early_tests_decided on early_tests (customer_id, decided_at) where decided_at is not null;
alter table early_tests enable row level security, force row level security;
create policy customer on early_tests using (customer_matches(customer_id))
  with check (customer_matches(customer_id));
grant select, insert, update, delete on early_tests to mailscout_app;
