-- The monitors that the safety net has found, for as long as they stay silent.
create table silent_monitors (
  customer_id uuid not null,
  monitor_id uuid primary key,
  since_at timestamptz not null,
  -- Those that one check has found share a warning.
  found_at timestamptz not null,
  text text not null,
  foreign key (customer_id, monitor_id) references monitors on delete cascade
);

grant select, insert, update, delete on silent_monitors to mailscout_app;
alter table silent_monitors enable row level security;
alter table silent_monitors force row level security;
create policy customer on silent_monitors using (customer_matches(customer_id));

-- One of the coordinators makes each check.
alter table fleet add column silence_checked_at timestamptz;
