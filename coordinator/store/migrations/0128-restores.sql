-- `mailscout restore` writes only to the audit log, which the schema of every backup has. The next start
-- copies its entry here.
create table restores (
  id uuid primary key,
  backup_at timestamptz not null,
  restored_at timestamptz not null,
  -- A coordinator was running when the backup was made.
  was_running boolean not null,
  -- Results from the backup until this time are missing. Those that probes deliver late bring it forward.
  lost_until timestamptz not null,
  -- For a backup of a running coordinator: from when each probe that was online has results again, by its id.
  kept_since jsonb not null default '{}',
  -- Who has tried to connect since then with an id that this database does not have.
  unknown_probes jsonb not null default '[]',
  dismissed_at timestamptz
);
grant select, insert, update on restores to mailscout_app;

create index audit_log_restores on audit_log (id) where action = 'backup.restore';
