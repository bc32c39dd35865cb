-- One coordinator makes the backups, and the others answer for it from this row.
create table backup_state (
  id boolean default true primary key check (id),
  -- When this installation began. A restore keeps it, so it tells our backups from those of others.
  began_ms bigint not null,
  -- Its earlier backups are not in the list that their folder has.
  listed_since_ms bigint not null,
  -- It keeps the task for as long as it has a heartbeat in `coordinators`.
  maker_id uuid,
  host text not null default '',
  folder text not null default '',
  has_passphrase boolean not null default false,
  is_on_data_disk boolean not null default false,
  files jsonb not null default '[]',
  was_tried boolean not null default false,
  is_writing boolean not null default false,
  problem text,
  commands text[] not null default '{}',
  -- Counted, so that a request which comes during a backup gets the next one.
  requests int not null default 0,
  requests_served int not null default 0
);
grant select, update on backup_state to mailscout_app;

insert into backup_state (began_ms, listed_since_ms)
select floor(1000 * extract(epoch from least(now(),
    (select min(created_at) from api_keys), (select min(created_at) from customers)))),
  floor(1000 * extract(epoch from now()));
