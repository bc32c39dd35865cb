-- Results in one table a week, by the time in their id: a week is dropped at once, and the key still lets a
-- test count once. What is left of a week are its roll-ups.

create function first_id_at(moment timestamptz) returns uuid language sql stable parallel safe as $$
  select rpad(lpad(to_hex((extract(epoch from moment) * 1000)::int8), 12, '0'), 32, '0')::uuid
$$;

-- The id says nothing of when the test was made, as after a jump of the probe's clock.
create function is_stray(id uuid, started_at timestamptz) returns boolean language sql stable parallel safe as $$
  select abs(('x' || encode(substr(uuid_send(id), 1, 6), 'hex'))::bit(48)::int8
    - date_part('epoch', started_at) * 1000) > 50000
$$;

-- Weeks ---------------------------------------------------------------------------------------------------

alter table results rename to results_so_far;
alter index results_pkey rename to results_so_far_pkey;
alter index results_by_vantage rename to results_so_far_by_vantage;
revoke all on results_so_far from mailscout_app;

create table results (like results_so_far including defaults, primary key (customer_id, id))
  partition by range (id);
create index results_by_vantage on results (customer_id, monitor_id, probe_id, started_at desc);
-- What belongs to no week: ids of wrong clocks, and the evidence of incidents whose week is gone.
create table results_apart partition of results default;

do $$
declare
  until timestamptz := date_trunc('week', now()) + interval '1 week';
begin
  if not exists (select from results_so_far) then
    drop table results_so_far;
    return;
  end if;
  with moved as (delete from results_so_far where id >= first_id_at(until) returning *)
  insert into results_apart select * from moved;
  execute format('alter table results attach partition results_so_far for values from (minvalue) to (%L)',
    first_id_at(until));
  execute format('alter table results_so_far rename to %I', 'results_until_' || to_char(until, 'YYYYMMDD'));
end
$$;

-- Roll-ups ------------------------------------------------------------------------------------------------

create table rollups (
  customer_id uuid not null,
  monitor_id uuid not null,
  period text not null check (period in ('hour', 'day')),
  start_at timestamptz not null,
  -- By probe, the number of tests in each bin (core/history.ts): {"0193…": {"ok 78": 2, "timeout": 1}}
  histograms jsonb not null,
  primary key (customer_id, monitor_id, period, start_at)
);

-- Hours with results that came late, or are strays. It has no key, so that a mark which is not committed yet
-- is never taken for one that is done.
create table stale_rollups (
  customer_id uuid not null,
  monitor_id uuid not null,
  hour timestamptz not null
);
create index stale_rollups_by_hour on stale_rollups (hour);
create index stale_rollups_by_monitor on stale_rollups (monitor_id);
insert into stale_rollups
  select distinct customer_id, monitor_id, date_trunc('hour', started_at) from results
  where is_stray(id, started_at);

-- One row, locked by whoever rolls up.
create table history (
  id boolean primary key default true check (id),
  -- Every hour before it is rolled up, and the next one for the customers up to `rolled_up_customer`.
  rolled_up_until timestamptz not null,
  rolled_up_customer uuid,
  -- For how long results are kept unless a setting says otherwise; null: for ever.
  default_days int
);
-- An installation that has run before has a key, and was promised that nothing is deleted.
insert into history (rolled_up_until, default_days)
  select date_trunc('hour', least(min(started_at), now())),
    case when not exists (select from api_keys) and not exists (select from customers) then 90 end
  from results;

-- All that the program may do to tables --------------------------------------------------------------------
-- Everybody else queues behind who waits for a lock on a table, so they rather fail and are called again.

create function add_result_week(moment timestamptz) returns void language plpgsql security definer
set search_path = public, pg_temp set timezone = 'UTC' set lock_timeout = '1s' as $$
declare
  since timestamptz := date_trunc('week', moment);
  until timestamptz := since + interval '1 week';
  week text := 'results_until_' || to_char(until, 'YYYYMMDD');
begin
  if since not between '2020-01-01' and now() + interval '1 month' or to_regclass(week) is not null then
    return;
  end if;
  lock table only results in access exclusive mode;
  execute format('create table %I (like results including defaults)', week);
  execute format('with moved as (delete from results_apart where id >= $1 and id < $2 returning *)
    insert into %I select * from moved', week) using first_id_at(since), first_id_at(until);
  execute format('alter table results attach partition %I for values from (%L) to (%L)',
    week, first_id_at(since), first_id_at(until));
exception
  -- Another coordinator was first, or the table from before the weeks covers it.
  when duplicate_table or invalid_object_definition then null;
end
$$;

-- Drops the oldest week if it is that old and rolled up, and returns its name.
create function drop_result_week(keep_days int) returns text language plpgsql security definer
set search_path = public, pg_temp set timezone = 'UTC' set lock_timeout = '1s' as $$
declare
  cutoff timestamptz;
  week text;
  -- Of an incident: its votes, and the tests around its start and its end.
  kept constant text := 'r.started_at >= $1 or exists (
    select from incidents i
    where i.customer_id = r.customer_id and i.monitor_id = r.monitor_id and (
      r.started_at between coalesce(i.last_good_at, i.since_at) - interval ''5 minutes''
        and i.opened_at + interval ''5 minutes''
      or r.started_at between coalesce(i.last_fail_at, i.resolved_at) - interval ''30 minutes'' and i.resolved_at
      or i.vantages @> jsonb_build_array(jsonb_build_object(''test_id'', r.id))))';
begin
  if keep_days is null or keep_days < 14 or current_setting('app.customer', true) is distinct from '*' then
    raise 'results are kept for 14 days at least, and dropped for all customers at once';
  end if;
  select date_trunc('day', least(now() - keep_days * interval '1 day', rolled_up_until,
    (select min(hour) from stale_rollups))) into cutoff from history;
  select min(relname::text) into week from pg_inherits join pg_class c on c.oid = inhrelid
  where inhparent = 'results'::regclass
    and relname::text between 'results_until_0' and 'results_until_' || to_char(cutoff, 'YYYYMMDD');
  if week is null then
    return null;
  end if;
  execute format('lock table %I in share row exclusive mode', week);
  execute format('delete from results_apart r where not (%s)', kept) using cutoff;
  create table results_kept (like results);
  execute format('insert into results_kept select * from %I r where %s', week, kept) using cutoff;
  execute format('delete from late_returns l using %I r where (r.customer_id, r.id) = (l.customer_id, l.test_id)
    and not exists (select from results_kept k where k.id = r.id)', week);
  execute format('drop table %I', week);
  insert into results_apart select * from results_kept;
  drop table results_kept;
  return week;
end
$$;

select add_result_week(now()), add_result_week(now() + interval '1 week');

-- Rights --------------------------------------------------------------------------------------------------

revoke all on function add_result_week, drop_result_week from public;
grant execute on function add_result_week, drop_result_week to mailscout_app;
grant select, insert on results to mailscout_app;
grant select, update on history to mailscout_app;
grant select, insert, update, delete on rollups, stale_rollups to mailscout_app;
do $$
declare
  customers_table text;
begin
  foreach customers_table in array array['results', 'rollups', 'stale_rollups'] loop
    execute format('alter table %I enable row level security', customers_table);
    execute format('alter table %I force row level security', customers_table);
    execute format('create policy customer on %I using (customer_matches(customer_id))', customers_table);
  end loop;
end
$$;
