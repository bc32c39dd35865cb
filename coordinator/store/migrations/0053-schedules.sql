-- Who is on call when (core/on-call). The owner is a customer or the operator's team.
create table schedules (
  customer_id uuid not null references customers,
  id uuid not null,
  name text not null,
  time_zone text not null,
  contact_ids uuid[] not null,
  rotation text not null check (rotation in ('daily', 'weekly')),
  -- Local, as text: the instant of each handover follows from these and the time zone.
  start_date text not null,
  handover_time text not null,
  hours jsonb,
  overrides jsonb not null,
  -- Of the token in the address of its iCalendar feed.
  feed_hash text unique,
  primary key (customer_id, id)
);
create index schedules_by_id on schedules (id);

grant select, insert, update, delete on schedules to mailscout_app;
alter table schedules enable row level security;
alter table schedules force row level security;
create policy customer on schedules using (customer_matches(customer_id));
