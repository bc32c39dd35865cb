-- Null: unlimited.
alter table service_levels add column monitors_max int check (monitors_max >= 0);

-- A pause, resume or deletion of a whole customer that has not reached all of its monitors yet.
create table customer_actions (
  customer_id uuid primary key references customers,
  action text not null check (action in ('pause', 'resume', 'delete')),
  actor text not null,
  -- When a pause ends.
  until_at timestamptz,
  requested_at timestamptz not null,
  -- Monitors are handled in the order of their ids. Null: none has been yet.
  last_monitor_id uuid,
  continued_at timestamptz not null
);
grant select, insert, update, delete on customer_actions to mailscout_app;
alter table customer_actions enable row level security;
alter table customer_actions force row level security;
create policy customer on customer_actions using (customer_matches(customer_id));
