-- Contact methods on other channels than SMS. `address` is what may be shown and logged. A method with secrets
-- has a row of the same id in `secrets`, which holds all its fields.
alter table contact_methods
  drop constraint contact_methods_kind_check,
  -- Its other fields as they are shown.
  add column options jsonb not null default '{}';
create index contact_methods_beside_sms on contact_methods (kind) where kind <> 'sms';

-- Destinations that asked us to wait, or that are gone for good. customer_id null: one of the operator's.
create table destination_states (
  customer_id uuid references customers,
  address text not null,
  held_until timestamptz,
  disabled_reason text,
  unique nulls not distinct (address, customer_id)
);

-- A notification is typed facts plus a destination. It may belong to no incident, and then to no customer.
alter table phone_links drop constraint phone_links_customer_id_page_id_fkey;
alter table pages
  drop constraint pages_pkey,
  drop constraint pages_customer_id_incident_id_kind_step_round_recipient_key,
  drop constraint pages_kind_check;
drop index pages_by_id;
alter table pages
  alter column customer_id drop not null,
  alter column incident_id drop not null,
  add column finding_id uuid,
  add column channel text not null default 'sms',
  -- Null in rows of earlier versions, which are sent as their `text`.
  add column facts jsonb,
  add primary key (id),
  add unique (customer_id, id),
  -- The operator is one recipient with several addresses.
  add constraint pages_once unique (customer_id, incident_id, kind, step, round, recipient, address);
alter table phone_links add foreign key (customer_id, page_id) references pages (customer_id, id);

-- Each worker reads only its own backlog.
create index pages_due_by_sms on pages (due_at) where state in ('pending', 'sending') and channel = 'sms';
create index pages_due_otherwise on pages (due_at) where state in ('pending', 'sending') and channel <> 'sms';
create index pages_by_finding on pages (finding_id) where finding_id is not null;
create index pages_capped on pages (customer_id, channel, accepted_at) where channel in ('email', 'voice');

-- Test messages on other channels than SMS, written before they are sent. customer_id null: to the operator.
create table test_messages (
  id uuid primary key,
  customer_id uuid references customers,
  channel text not null,
  address text not null,
  outcome text not null default 'unknown',
  response text,
  created_at timestamptz not null default now()
);
create index test_messages_by_address on test_messages (lower(address));
create index test_messages_by_customer on test_messages (customer_id);

grant select, insert, update, delete on destination_states, test_messages to mailscout_app;
alter table destination_states enable row level security;
alter table destination_states force row level security;
create policy customer on destination_states using (customer_matches(customer_id)) with check (customer_matches(customer_id));
alter table test_messages enable row level security;
alter table test_messages force row level security;
create policy customer on test_messages using (customer_matches(customer_id)) with check (customer_matches(customer_id));

-- A reminder that an acknowledged incident is still open.
alter table escalation_policies add column remind_after_s int;
alter table incidents add column reminded_at timestamptz;
create index incidents_to_remind on incidents (acknowledged_at)
  where resolved_at is null and acknowledged_at is not null and reminded_at is null;

-- What the operator sets up in the dashboard: one JSON document for each name, encrypted like `secrets`.
create table settings (
  name text primary key,
  key_id text not null,
  box bytea not null
);
grant select, insert, update, delete on settings to mailscout_app;
