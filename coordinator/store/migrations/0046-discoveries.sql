-- The additions to the probe link that the probe and its coordinator shared in its latest session.
alter table probes add column capabilities text[] not null default '{}';

-- Requests to a probe to find the services of a domain. Without a customer, it is the operator's own.
create table discoveries (
  id uuid primary key,
  customer_id uuid references customers,
  probe_id uuid not null references probes,
  subject text not null,
  created_at timestamptz not null default now(),
  answer_by timestamptz not null,
  -- common/wire/discovery.ts. Null until the probe has answered.
  report jsonb
);
create index discoveries_by_customer on discoveries (customer_id, created_at);
create index discoveries_unanswered on discoveries (probe_id, answer_by) where report is null;

grant select, insert, update, delete on discoveries to mailscout_app;
alter table discoveries enable row level security;
alter table discoveries force row level security;
create policy customer on discoveries
  using (customer_matches(customer_id)) with check (customer_matches(customer_id));
