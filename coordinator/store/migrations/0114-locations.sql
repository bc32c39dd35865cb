-- A mailbox check has up to three hosts.
alter table monitors
  drop column search_text,
  add column search_text text generated always as (
    lower(name || ' ' || coalesce(target->>'address', target->>'domain', '') || ' ' ||
      coalesce(target->>'host', '') || ' ' || coalesce(target#>>'{mailbox,host}', '') || ' ' ||
      coalesce(target#>>'{submission,host}', '') || ' ' || id::text)
  ) stored;
analyze monitors;

-- Both tables are derived from the results, and fill by themselves.
create table probe_hours (
  start_at timestamptz primary key,
  -- By probe id.
  counts jsonb not null default '{}',
  -- A count that began before this may lack results.
  complete_at timestamptz not null,
  counted_at timestamptz,
  recount_at timestamptz
);
grant select, insert, update, delete on probe_hours to mailscout_app;

create table probe_figures (
  probe_id uuid primary key,
  monitors int not null,
  failing_monitors int not null,
  failing_monitor_ids uuid[] not null,
  last_day jsonb not null,
  hours jsonb not null,
  counted_at timestamptz not null,
  recount_at timestamptz not null
);
grant select, insert, update, delete on probe_figures to mailscout_app;

-- Ingest already marks late results for the roll-ups. Acting when those marks are taken costs it nothing more.
create function reopen_probe_hours() returns trigger language plpgsql as $$
begin
  update probe_hours set complete_at = greatest(complete_at, clock_timestamp())
  where start_at in (select hour from taken) and start_at > now() - interval '1 day';
  return null;
end
$$;
create trigger reopened after delete on stale_rollups referencing old table as taken
  for each statement execute function reopen_probe_hours();
