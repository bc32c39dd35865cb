-- What is asked again and again finds its rows by an index, however many monitors nobody has touched.

-- Where an assignment lies among the orders of its probe (hub/order-pages.ts): the random end of its id.
alter table assignments
  add column spot int generated always as (('x' || right(id::text, 4))::bit(16)::int) stored;
create index assignments_by_spot on assignments (probe_id, spot) where withdrawn_at is null;
create index assignments_ending on assignments (assigned_at) where withdrawn_at is null and last_slot is not null;
create index assignments_withdrawn on assignments (withdrawn_at) where withdrawn_at is not null;

-- It has too few healthy vantages, and this marks the probes that there were: it waits for others.
alter table monitors add column short_among text;
update monitors m set short_among = '' where deleted_at is null and vantages > (
  select count(*) from assignments a
  where a.customer_id = m.customer_id and a.monitor_id = m.id and a.last_slot is null and a.withdrawn_at is null);
create index monitors_short on monitors (short_among) where short_among is not null;
-- Of a lost probe: marks the probes that were last offered its monitors.
alter table probes add column offered_to text;

create index monitors_by_quorum on monitors (quorum) where deleted_at is null;
create index monitors_by_policy on monitors (escalation_policy_id, id) where deleted_at is null;
create index jobs_by_monitor on jobs (probe_id, monitor_id) where cause <> 'routes';
create index pages_by_creation on pages (created_at);
create index pages_by_incident on pages (incident_id);
create index probe_proofs_by_uptime on probe_proofs (probe_id, boot_id, started_uptime_ms desc);
create index probe_proofs_of_references on probe_proofs (probe_id) where control;
create index contacts_by_id on contacts (id);
create index escalation_policies_by_id on escalation_policies (id);

create table monitor_counts (
  customer_id uuid primary key,
  monitors int not null
);
insert into monitor_counts select customer_id, count(*) from monitors where deleted_at is null group by 1;

create function count_monitor() returns trigger language plpgsql as $$
begin
  insert into monitor_counts as c values (new.customer_id, case when new.deleted_at is null then 1 else -1 end)
  on conflict (customer_id) do update set monitors = c.monitors + excluded.monitors;
  return null;
end
$$;
create trigger counted after insert on monitors for each row
  when (new.deleted_at is null) execute function count_monitor();
create trigger recounted after update of deleted_at on monitors for each row
  when ((old.deleted_at is null) <> (new.deleted_at is null)) execute function count_monitor();

grant select, insert, update on monitor_counts to mailscout_app;
alter table monitor_counts enable row level security;
alter table monitor_counts force row level security;
create policy customer on monitor_counts using (customer_matches(customer_id));

analyze assignments, monitors;
