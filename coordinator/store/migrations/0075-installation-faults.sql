-- The current faults of the installation itself (core/operations/faults.ts).
create table installation_faults (
  id uuid primary key,
  kind text not null,
  subject text not null,
  name text not null,
  text text not null,
  since_at timestamptz not null,
  seen_at timestamptz not null,
  -- Since when no coordinator has seen it.
  gone_at timestamptz,
  unique (kind, subject)
);
grant select, insert, update, delete on installation_faults to mailscout_app;

create index pages_about_faults on pages ((facts->>'fault_id')) where kind = 'fault';
