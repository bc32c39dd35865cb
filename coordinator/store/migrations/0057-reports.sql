-- Reports, and the operator's name and logo on reports and status pages.

alter table customers add column time_zone text not null default 'UTC';
alter table service_levels add column uptime_target_percent float8;

-- Of a deleted monitor, whose state is gone. A report still covers the time before its deletion.
alter table monitors add column was_watched_since timestamptz;

-- By probe, the duration of the slowest passed test in ms. Null in roll-ups from before this migration.
alter table rollups add column slowest jsonb;

-- At most one row. The logo is a data URL.
create table branding (
  id boolean primary key default true check (id),
  name text,
  logo text
);
grant select, insert, update on branding to mailscout_app;

-- Monthly reports by e-mail (core/reports/mail.ts).

alter table customers add column report_recipients text[] not null default '{}';
-- When the next report is queued. Null until a worker has seen that the customer has recipients.
alter table customers add column report_due_at timestamptz;
create index customers_report_due on customers (report_due_at nulls first) where report_recipients <> '{}';

-- The key makes it one message, however many coordinators run.
create table report_mails (
  customer_id uuid not null references customers,
  month text not null,
  state text not null default 'pending' check (state in ('pending', 'sent', 'unknown', 'failed')),
  created_at timestamptz not null default now(),
  due_at timestamptz not null default now(),
  attempts int not null default 0,
  -- The mail server's response to the latest attempt, or what went wrong.
  response text,
  primary key (customer_id, month)
);
create index report_mails_due on report_mails (due_at) where state = 'pending';

grant select, insert, update on report_mails to mailscout_app;
alter table report_mails enable row level security;
alter table report_mails force row level security;
create policy customer on report_mails using (customer_matches(customer_id));
