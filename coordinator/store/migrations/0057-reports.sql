-- What reports need to know, and the operator's name and logo on reports and status pages.

alter table customers add column time_zone text not null default 'UTC';
-- In percent, as contracts state it.
alter table service_levels add column uptime_target float8;

-- Of a deleted monitor, whose state is gone. A report still covers the time before its deletion.
alter table monitors add column was_watched_since timestamptz;

-- By probe, the duration of the slowest passed test in ms. Null in roll-ups from before this migration.
alter table rollups add column slowest jsonb;

-- At most one row. The logo is a data URL.
create table branding (
  id boolean primary key default true check (id),
  name text,
  logo text
);
grant select, insert, update on branding to mailscout_app;
