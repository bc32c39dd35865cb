-- A warning on its way to one destination (core/warnings/summary.ts). The row has `due_at` while it waits for
-- others, and then `message_id` until the warning has ended. `customer_id` owns the destination.
create table gathered_warnings (
  customer_id uuid not null,
  id uuid not null,
  about_id uuid not null,
  finding_id uuid not null,
  contact_method_id uuid not null,
  channel text not null,
  address text not null,
  alert jsonb not null,
  is_severe boolean not null,
  needs_allowance boolean not null,
  gathered_at timestamptz not null default now(),
  due_at timestamptz,
  message_id uuid,
  primary key (finding_id, address),
  foreign key (about_id, finding_id) references findings on delete cascade
);
create index gathered_warnings_due on gathered_warnings (due_at) where due_at is not null;
create index gathered_warnings_waiting on gathered_warnings (customer_id, address) where due_at is not null;
create index gathered_warnings_by_message on gathered_warnings (message_id) where message_id is not null;

create index findings_escalating on findings (customer_id, kind) where escalates and closed_at is null;

grant select, insert, update, delete on gathered_warnings to mailscout_app;
alter table gathered_warnings enable row level security;
alter table gathered_warnings force row level security;
create policy customer on gathered_warnings using (customer_matches(customer_id));
