-- Written by `mailscout replace-root-key`, so that no coordinator starts with a key that was replaced.
create table root_keys (
  thumbprint text primary key,
  is_current boolean not null
);
create unique index root_keys_current on root_keys (is_current) where is_current;
grant select, insert, update, delete on root_keys to mailscout_app;

-- The probe enrolled under a root key that has been replaced since.
alter table probes add column needs_new_token boolean not null default false;
