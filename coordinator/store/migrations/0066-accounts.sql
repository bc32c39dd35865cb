-- A person is a key with a subject. Those who sign in with a password also have an account.
alter table api_keys
  add column contact_owner_id uuid,
  add column contact_id uuid,
  add foreign key (contact_owner_id, contact_id) references contacts (customer_id, id) on delete set null;
create index api_keys_by_contact on api_keys (contact_id) where contact_id is not null;
create index api_keys_by_any_subject on api_keys (subject) where subject is not null;

create table accounts (
  id uuid primary key references api_keys,
  customer_id uuid references customers,
  email text not null,
  -- Null until the first invitation is accepted.
  password_hash text,
  -- Counts the passwords, so that a new one invalidates the cookies of known browsers.
  password_version int not null default 0,
  invitation_hash text unique,
  invitation_expires_at timestamptz,
  invited_by uuid references api_keys,
  -- Ids in `secrets`. The pending one replaces the other when a code confirms it.
  totp_secret_id uuid,
  pending_secret_id uuid,
  -- The time step of the last accepted code.
  totp_step int not null default 0,
  recovery_hashes text[] not null default '{}'
);
-- Unique only per customer: otherwise one could discover or occupy the addresses of another.
create unique index accounts_by_email on accounts (email, coalesce(customer_id::text, ''));
create index accounts_by_customer on accounts (customer_id);
alter table accounts enable row level security;
alter table accounts force row level security;
create policy customer on accounts using (customer_matches(customer_id));

alter table sessions
  add column id uuid not null default gen_random_uuid(),
  add column browser text;
grant update on sessions to mailscout_app;

-- One row. Salts, browser cookies and the names in `sign_in_attempts` are derived from `seed`.
create table sign_in_rules (
  require_second_factor boolean not null,
  seed text not null
);
insert into sign_in_rules values (false, gen_random_uuid()::text || gen_random_uuid()::text);

-- Token buckets that all coordinators share. Each attempt moves `full_at` further ahead.
create table sign_in_attempts (
  name text primary key,
  full_at timestamptz not null
);

grant select, insert, update, delete on accounts, sign_in_attempts to mailscout_app;
grant select, update on sign_in_rules to mailscout_app;

-- Finds the keys and calendar feeds that a person created.
create index audit_log_secrets_shown on audit_log (api_key_id)
  where action in ('api_key.create', 'schedule.change');
