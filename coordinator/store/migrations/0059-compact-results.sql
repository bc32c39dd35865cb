-- Passing results in a compact form (docs/decisions/0005-compact-results.md). No stored row is read or
-- changed: the weeks so far stay as they are, under another name, and `results` becomes a view of both forms.

alter table results rename to full_results;

-- One monitor as seen by one probe. It takes the place of three uuids in the index.
create function vantage_key(customer_id uuid, monitor_id uuid, probe_id uuid) returns int8
language sql immutable parallel safe as $$
  select ('x' || encode(
    substr(sha256(uuid_send(customer_id) || uuid_send(monitor_id) || uuid_send(probe_id)), 1, 8),
    'hex'))::bit(64)::int8
$$;

create function time_of_id(id uuid) returns timestamptz language sql immutable parallel safe as $$
  select to_timestamp(('x' || encode(substr(uuid_send(id), 1, 6), 'hex'))::bit(48)::int8 / 1000.0)
$$;

-- What the results of one vantage have in common during one week. A row never changes.
create table result_shapes (
  customer_id uuid not null,
  vantage int8 not null,
  -- The start of `digest`.
  id int not null,
  -- A hash of the week and of all that follows, except `words`.
  digest text not null,
  week_until timestamptz not null,
  monitor_id uuid not null,
  probe_id uuid not null,
  region text not null,
  generation int,
  cause text not null,
  attempt int not null,
  boot_id text not null,
  stage_names text[] not null,
  detail jsonb not null,
  -- `server_words` of the first result, if they are ASCII. Later ones store how theirs differ.
  words text,
  primary key (customer_id, vantage, id)
);

-- The widest columns come first, so that none is padded.
create table compact_results (
  id uuid primary key,
  customer_id uuid not null,
  vantage int8 not null,
  started_at timestamptz not null,
  started_uptime_us int8 not null,
  clock_offset_ms float8,
  clock_error_ms float8,
  shape int not null,
  rtt_us int,
  -- Since the start. Rounded to milliseconds, the first is also the time of the finish.
  uptime_us int not null,
  stamp_ms int,
  ingested_ms int not null,
  slot_ms int2,
  sent_ms int2,
  -- Since the finish.
  returned_ms int2,
  -- The microseconds of each stage, as unsigned LEB128.
  stage_times bytea not null,
  -- Empty: the words of the shape. Otherwise how many of its first and of its last bytes to keep, and then
  -- the bytes between them.
  words_change bytea not null,
  -- The fields of `detail` that differ from test to test, as JSON. Empty: there are none.
  own_detail text not null
) partition by range (id);
-- Ascending, because PostgreSQL then leaves the pages fuller when it splits them.
create index compact_results_by_vantage on compact_results (vantage, started_at);

-- Reading -------------------------------------------------------------------------------------------------

create function unpack_stages(names text[], times bytea) returns jsonb
language plpgsql immutable parallel safe as $$
declare
  stages jsonb[] := '{}';
  us int8 := 0;
  shift int := 0;
begin
  for place in 0 .. length(times) - 1 loop
    us := us + ((get_byte(times, place) & 127)::int8 << shift);
    shift := shift + 7;
    if get_byte(times, place) < 128 then
      stages := stages || jsonb_build_object('name', names[cardinality(stages) + 1], 'ms', us / 1000::float8);
      us := 0;
      shift := 0;
    end if;
  end loop;
  return to_jsonb(stages);
end
$$;

create function unpack_detail(shared jsonb, words text, change bytea, clock_error_ms float8, own text)
returns jsonb language plpgsql stable parallel safe as $$
begin
  if change <> '' then
    words := left(words, get_byte(change, 0)) || convert_from(substr(change, 3), 'UTF8')
      || right(words, get_byte(change, 1));
  end if;
  return shared || coalesce(nullif(own, ''), '{}')::jsonb
    || jsonb_strip_nulls(jsonb_build_object('server_words', words, 'clock_error_ms', clock_error_ms));
end
$$;

-- The columns of `full_results`, and `vantage`. `offset 0` makes the planner start at the results, so that
-- their index gives the order and a limit ends the scan.
create view unpacked_results with (security_invoker) as
  select c.customer_id, c.id, s.monitor_id, s.probe_id, s.region, s.generation, s.cause, null::uuid as job_id,
    s.attempt, null::uuid as first_test_id,
    c.started_at + c.slot_ms * interval '1 millisecond' as slot_at,
    c.started_at,
    c.started_at + c.sent_ms * interval '1 millisecond' as sent_at,
    c.started_at + ((c.uptime_us + 500::int8) / 1000 + c.returned_ms) * interval '1 millisecond'
      as returned_at,
    c.started_at + (c.uptime_us + 500::int8) / 1000 * interval '1 millisecond' as finished_at,
    'ok'::text as outcome,
    c.rtt_us / 1000::float8 as rtt_ms,
    unpack_stages(s.stage_names, c.stage_times) as stages,
    c.started_at + c.stamp_ms * interval '1 millisecond' as stamp_at,
    c.clock_offset_ms,
    unpack_detail(s.detail, s.words, c.words_change, c.clock_error_ms, c.own_detail) as detail,
    c.started_at + c.ingested_ms * interval '1 millisecond' as ingested_at,
    s.boot_id,
    c.started_uptime_us / 1000::float8 as started_uptime_ms,
    (c.started_uptime_us + c.uptime_us) / 1000::float8 as finished_uptime_ms,
    c.vantage
  from compact_results c cross join lateral (
    select * from result_shapes s
    where s.customer_id = c.customer_id and s.vantage = c.vantage and s.id = c.shape offset 0) s;

create view results with (security_invoker) as
  select * from full_results
  union all
  select customer_id, id, monitor_id, probe_id, region, generation, cause, job_id, attempt, first_test_id,
    slot_at, started_at, sent_at, returned_at, finished_at, outcome, rtt_ms, stages, stamp_at,
    clock_offset_ms, detail, ingested_at, boot_id, started_uptime_ms, finished_uptime_ms
  from unpacked_results;

-- Weeks ---------------------------------------------------------------------------------------------------

-- As in 0029, with a second table for each week. Compact results have no default partition: a result whose
-- week has no table is stored in full.
create or replace function add_result_week(moment timestamptz) returns void language plpgsql security definer
set search_path = public, pg_temp set timezone = 'UTC' set lock_timeout = '1s' as $$
declare
  since timestamptz := date_trunc('week', moment);
  until timestamptz := since + interval '1 week';
  week text := 'results_until_' || to_char(until, 'YYYYMMDD');
begin
  if since not between '2020-01-01' and now() + interval '1 month' then
    return;
  end if;
  if to_regclass(week) is null then
    begin
      lock table only full_results in access exclusive mode;
      execute format('create table %I (like full_results including defaults)', week);
      execute format('with moved as (delete from results_apart where id >= $1 and id < $2 returning *)
        insert into %I select * from moved', week) using first_id_at(since), first_id_at(until);
      execute format('alter table full_results attach partition %I for values from (%L) to (%L)',
        week, first_id_at(since), first_id_at(until));
    exception
      -- Another coordinator was first, or the table from before the weeks covers it.
      when duplicate_table or invalid_object_definition then null;
    end;
  end if;
  week := 'compact_' || week;
  if to_regclass(week) is null then
    lock table only compact_results in share update exclusive mode;
    execute format('create table %I (like compact_results)', week);
    -- The planner then expects one row for a vantage, and never reads and sorts them all to find the newest.
    execute format('alter table %I alter vantage set (n_distinct = -1)', week);
    execute format('alter table compact_results attach partition %I for values from (%L) to (%L)',
      week, first_id_at(since), first_id_at(until));
  end if;
exception
  when duplicate_table then null;
end
$$;

-- As in 0029. The evidence that is kept is stored in full, so the shapes go with their week.
create or replace function drop_result_week(keep_days int) returns text language plpgsql security definer
set search_path = public, pg_temp set timezone = 'UTC' set lock_timeout = '1s' as $$
declare
  cutoff timestamptz;
  week text;
  until timestamptz;
  compact text;
  -- Of an incident: its votes, and the tests around its start and its end.
  kept constant text := 'r.started_at >= $1 or exists (
    select from incidents i
    where i.customer_id = r.customer_id and i.monitor_id = r.monitor_id and (
      r.started_at between coalesce(i.last_good_at, i.since_at) - interval ''5 minutes''
        and i.opened_at + interval ''5 minutes''
      or r.started_at between coalesce(i.last_fail_at, i.resolved_at) - interval ''30 minutes''
        and i.resolved_at
      or i.vantages @> jsonb_build_array(jsonb_build_object(''test_id'', r.id))))';
begin
  if keep_days is null or keep_days < 14 or current_setting('app.customer', true) is distinct from '*' then
    raise 'results are kept for 14 days at least, and dropped for all customers at once';
  end if;
  select date_trunc('day', least(now() - keep_days * interval '1 day', rolled_up_until,
    (select min(hour) from stale_rollups))) into cutoff from history;
  select min(relname::text) into week from pg_inherits join pg_class c on c.oid = inhrelid
  where inhparent = 'full_results'::regclass
    and relname::text between 'results_until_0' and 'results_until_' || to_char(cutoff, 'YYYYMMDD');
  if week is null then
    return null;
  end if;
  until := to_date(right(week, 8), 'YYYYMMDD');
  execute format('lock table %I in share row exclusive mode', week);
  execute format('delete from results_apart r where not (%s)', kept) using cutoff;
  create table results_kept (like full_results);
  execute format('insert into results_kept select * from %I r where %s', week, kept) using cutoff;
  execute format('insert into results_kept
    select customer_id, id, monitor_id, probe_id, region, generation, cause, job_id, attempt, first_test_id,
      slot_at, started_at, sent_at, returned_at, finished_at, outcome, rtt_ms, stages, stamp_at,
      clock_offset_ms, detail, ingested_at, boot_id, started_uptime_ms, finished_uptime_ms
    from unpacked_results r where r.id < $2 and (%s)', kept) using cutoff, first_id_at(until);
  execute format('delete from late_returns l
    using (select customer_id, id from %I
      union all select customer_id, id from compact_results where id < $1) r
    where (r.customer_id, r.id) = (l.customer_id, l.test_id)
      and not exists (select from results_kept k where k.id = r.id)', week) using first_id_at(until);
  delete from result_shapes where week_until <= until;
  -- Last, because every reader waits from here until the commit.
  execute format('drop table %I', week);
  for compact in
    select relname from pg_inherits join pg_class c on c.oid = inhrelid
    where inhparent = 'compact_results'::regclass and relname::text <= 'compact_' || week
  loop
    execute format('drop table %I', compact);
  end loop;
  insert into results_apart select * from results_kept;
  drop table results_kept;
  return week;
end
$$;

select add_result_week(now()), add_result_week(now() + interval '1 week');

-- Rights --------------------------------------------------------------------------------------------------

grant select, insert on result_shapes, compact_results to mailscout_app;
grant select on unpacked_results, results to mailscout_app;
alter table result_shapes enable row level security, force row level security;
create policy customer on result_shapes using (customer_matches(customer_id));
alter table compact_results enable row level security, force row level security;
create policy customer on compact_results using (customer_matches(customer_id));
