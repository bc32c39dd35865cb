-- Findings: conditions that need attention but are not outages. Users know them as warnings.
create table findings (
  customer_id uuid not null,
  id uuid not null,
  monitor_id uuid not null,
  -- Not constrained, so that a new kind needs no migration (core/findings/kinds.ts).
  kind text not null,
  -- Tells conditions of one kind apart, such as two certificates.
  key text not null,
  urgency text not null check (urgency in ('normal', 'high', 'highest')),
  facts jsonb not null,
  -- When the condition began, which can be long before the row was opened.
  since timestamptz not null,
  opened_at timestamptz not null,
  -- The latest tests neither show the condition nor show that it is over.
  unobserved_since timestamptz,
  -- It came back soon after it had cleared.
  flapping boolean not null,
  closed_at timestamptz,
  close_reason text,
  muted_at timestamptz,
  muted_by text,
  -- The opening was sent, and the clearing was not yet.
  notified boolean not null,
  primary key (customer_id, id),
  foreign key (customer_id, monitor_id) references monitors,
  check ((closed_at is null) = (close_reason is null))
);
create unique index findings_open on findings (monitor_id, kind, key) where closed_at is null;
create index findings_open_by_id on findings (id) where closed_at is null;
create index findings_by_id on findings (id);
create index findings_by_monitor on findings (monitor_id, id);
create index findings_by_closing on findings (closed_at) where closed_at is not null;
create index findings_notified on findings (customer_id, kind, key) where notified;

-- When the findings of a monitor must be reviewed. It has no unique key, so that adding a row never waits
-- for a review in progress. A review removes all rows of its monitor.
create table finding_reviews (
  customer_id uuid not null,
  monitor_id uuid not null,
  due_at timestamptz not null default now()
);
create index finding_reviews_due on finding_reviews (due_at);
create index finding_reviews_by_monitor on finding_reviews (monitor_id);

-- Finds the conditions that exist already. Spread out, so that new ones do not queue behind all monitors.
insert into finding_reviews
  select customer_id, id, now() + (row_number() over () - 1) * interval '1 millisecond'
  from monitors where deleted_at is null and pause is null;

grant select, insert, update, delete on findings, finding_reviews to mailscout_app;
alter table findings enable row level security;
alter table findings force row level security;
create policy customer on findings using (customer_matches(customer_id));
alter table finding_reviews enable row level security;
alter table finding_reviews force row level security;
create policy customer on finding_reviews using (customer_matches(customer_id));
