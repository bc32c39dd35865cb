-- Keys have names, and one of scope `read` without a customer reads everything.
alter table api_keys
  add column name text,
  drop constraint api_keys_check,
  add check (scope = 'read' or (scope = 'operator') = (customer_id is null));

-- Anybody may give a key any name, so the log also says which key it was.
alter table audit_log add column api_key_id uuid;

-- Browsers that are signed in.
create table sessions (
  token_hash text primary key,
  api_key_id uuid not null references api_keys,
  -- The configured key keeps its id when it is replaced, and its sessions must end then.
  key_hash text not null,
  created_at timestamptz not null default now(),
  expires_at timestamptz not null
);
create index sessions_by_key on sessions (api_key_id, created_at);
grant select, insert, delete on sessions to mailscout_app;
