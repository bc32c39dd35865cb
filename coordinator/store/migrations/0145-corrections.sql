-- An operator's ruling on a past incident, or on a period of lost mail. Its id is that of its entry in the
-- audit log, which has the reason and the person, so that an erasure finds them there.
create table corrections (
  customer_id uuid not null,
  id uuid primary key,
  monitor_id uuid not null,
  incident_id uuid unique,
  starts_at timestamptz,
  ends_at timestamptz,
  is_outage boolean not null,
  foreign key (customer_id, monitor_id) references monitors (customer_id, id),
  foreign key (customer_id, incident_id) references incidents (customer_id, id) on delete cascade,
  check (num_nonnulls(starts_at, ends_at) = case when incident_id is null then 2 else 0 end),
  check (starts_at < ends_at)
);
create index corrections_by_monitor on corrections (customer_id, monitor_id);
alter table corrections enable row level security, force row level security;
create policy customer on corrections using (customer_matches(customer_id))
  with check (customer_matches(customer_id));
grant select, insert, delete on corrections to mailscout_app;

-- Every coordinator drops its copies of the customer's status pages.
create function refresh_status_pages() returns trigger language plpgsql as $$
begin
  perform pg_notify('status_page', json_build_object('id', id)::text)
  from status_pages where customer_id = coalesce(new.customer_id, old.customer_id);
  return null;
end $$;
create trigger refresh_status_pages after insert or delete on corrections
  for each row execute function refresh_status_pages();
