-- Spreadsheets that the operator has uploaded. Their rows hold no secret.
create table imports (
  id uuid primary key,
  created_at timestamptz not null default now(),
  service_level text not null,
  ignored_columns jsonb not null,
  -- Who uploaded it, and then who started it: the audit log names that person for all that it creates.
  actor jsonb not null,
  is_started boolean not null default false
);

create table import_rows (
  import_id uuid not null references imports on delete cascade,
  number integer not null,
  customer text not null,
  subject text not null,
  -- core/imports/rows.ts
  state text not null,
  request jsonb,
  discovery_id uuid,
  outcome jsonb not null,
  primary key (import_id, number)
);
create index import_rows_open on import_rows (state, import_id, number)
  where state in ('queued', 'discovering', 'checking', 'ready');

grant select, insert, update, delete on imports, import_rows to mailscout_app;

-- These have limits of their own, so that an import does not use up the operator's discoveries.
alter table discoveries add column for_import boolean not null default false;
