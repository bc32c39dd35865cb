-- Reports that are sent to the report mailbox with +TAG belong to this customer.
alter table customers
  add column report_tag text not null default right(replace(gen_random_uuid()::text, '-', ''), 15);
create unique index customers_report_tag on customers (report_tag);

-- The domains that DMARC and TLS reports are about. They need no monitor, and outlast one. Those of the
-- operator's team are not assigned yet.
create table report_domains (
  id uuid primary key default time_ordered_id(),
  customer_id uuid not null references customers,
  name text not null,
  -- It gets the domain's reports that were not sent to a customer's own address.
  is_assigned boolean not null default false,
  -- core/aggregate-reports/trends.ts. Not current while newer reports wait for their review.
  trends jsonb,
  are_trends_current boolean not null default false,
  review_at timestamptz,
  unique (customer_id, name)
);
create unique index report_domains_assigned on report_domains (name) where is_assigned;
create index report_domains_due on report_domains (review_at) where review_at is not null;

-- Finds the monitors of a domain's subdomains.
create index domains_by_suffix on domains (customer_id, reverse(name) collate "C");

create table aggregate_reports (
  customer_id uuid not null,
  domain_id uuid not null references report_domains on delete cascade,
  id uuid not null,
  day date not null,
  kind text not null,
  reporter text not null,
  organization text not null,
  report_id text not null,
  begin_at timestamptz not null,
  end_at timestamptz not null,
  -- The From address of its message, if that was authenticated. `rank`: core/aggregate-reports/admit.ts.
  signer text,
  rank smallint not null,
  received_at timestamptz not null,
  stored_at timestamptz not null default now(),
  policy text,
  records int not null,
  skipped_records int not null,
  total bigint not null,
  passed bigint not null,
  -- Only ever read whole, which is faster as text.
  rows json not null,
  primary key (domain_id, id)
);
create unique index aggregate_reports_once
  on aggregate_reports (domain_id, day, kind, reporter, report_id, begin_at, end_at);
create index aggregate_reports_by_signer on aggregate_reports (domain_id, signer, received_at)
  where signer is not null;
create index aggregate_reports_by_age on aggregate_reports (stored_at);

-- core/aggregate-reports/day.ts: the sum of all reports of a day, and of those from established reporters.
create table report_days (
  customer_id uuid not null,
  domain_id uuid not null references report_domains on delete cascade,
  day date not null,
  sum json not null,
  trusted_sum json,
  -- Messages and TLS sessions, to find a customer's busiest domains.
  volume float8 not null,
  -- That of its newest report.
  stored_at timestamptz not null,
  -- When it must be summed up again, because it lacks names of addresses or reports that were moved here.
  due_at timestamptz,
  primary key (domain_id, day)
);
create index report_days_by_age on report_days (stored_at);

-- Forward-confirmed reverse DNS names. They are public, so all customers share them.
create table address_names (
  address text primary key,
  name text,
  has_failed boolean not null,
  expires_at timestamptz not null
);

-- How far the report mailbox has been read. It has one row while a mailbox is set up.
create table report_mailbox (
  account text primary key,
  uid_validity bigint,
  last_uid bigint not null default 0,
  messages int not null default 0,
  messages_read int not null default 0,
  reports int not null default 0,
  duplicates int not null default 0,
  -- Set while a coordinator reads it. Another one takes over at `due_at`.
  reader uuid,
  due_at timestamptz not null default now(),
  -- When it was last read to its end.
  read_at timestamptz,
  last_report_at timestamptz,
  problem text,
  failing_since timestamptz
);

-- Its messages that gave no report, or not all, and those that will be read again at `retry_at`.
create table skipped_messages (
  id uuid not null unique default time_ordered_id(),
  uid bigint primary key,
  received_at timestamptz not null,
  stored_at timestamptz not null default now(),
  sender text not null,
  code text not null,
  reason text not null,
  retry_at timestamptz
);

grant select, insert, update, delete
  on report_domains, aggregate_reports, report_days, address_names, report_mailbox, skipped_messages
  to mailscout_app;
alter table report_domains enable row level security, force row level security;
create policy customer on report_domains
  using (customer_matches(customer_id)) with check (customer_matches(customer_id));
alter table aggregate_reports enable row level security, force row level security;
create policy customer on aggregate_reports
  using (customer_matches(customer_id)) with check (customer_matches(customer_id));
alter table report_days enable row level security, force row level security;
create policy customer on report_days
  using (customer_matches(customer_id)) with check (customer_matches(customer_id));
