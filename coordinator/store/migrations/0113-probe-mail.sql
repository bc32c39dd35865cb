-- How a probe sends test messages and gets replies. A trial's row lasts only as long as the trial.
create table probe_mail (
  id uuid primary key,
  probe_id uuid not null references probes (id) on delete cascade,
  is_trial boolean not null,
  setting jsonb not null,
  -- The account's password or OAuth credentials, encrypted.
  key_id text,
  box bytea,
  created_at timestamptz not null default now(),
  -- When the probe first reported that it uses the setting.
  applied_at timestamptz,
  unique (probe_id, is_trial),
  check ((key_id is null) = (box is null))
);
grant select, insert, update, delete on probe_mail to mailscout_app;

-- The return addresses that an operator has chosen for the probe. It gets certificates for no others.
alter table probes add column approved_addresses text[] not null default '{}';
