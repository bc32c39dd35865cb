-- When any coordinator last ran. Unlike a row of `coordinators`, it outlasts a stop.
-- Null before the first start.
create table presence (
  id boolean primary key default true check (id),
  seen_at timestamptz
);
insert into presence (seen_at)
  select case when exists (select from service_levels) then seen_at end from clock_mark;
grant select, update on presence to mailscout_app;

-- A message that waits at an ntfy server, and is postponed while Mailscout runs. `id` is its sequence ID. Its
-- secret is a copy of the operator's destination, with which it can be cancelled after that has been removed.
create table dead_host_alerts (
  customer_id uuid not null,
  id uuid not null,
  address text not null,
  -- As the server last confirmed it.
  due_at timestamptz,
  -- Until when the server may hold it. Written before each request, whose outcome may never be known.
  held_until timestamptz,
  next_at timestamptz not null default now(),
  claimed_until timestamptz,
  failures int not null default 0,
  problem text,
  -- When the message before it, which has fired, was last postponed. Null once that silence has been ended.
  silent_since timestamptz,
  primary key (customer_id, id),
  foreign key (customer_id, id) references secrets (customer_id, id) on delete cascade
);
alter table dead_host_alerts enable row level security, force row level security;
create policy customer on dead_host_alerts using (customer_matches(customer_id))
  with check (customer_matches(customer_id));
grant select, insert, update, delete on dead_host_alerts to mailscout_app;
