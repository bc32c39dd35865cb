-- Accepted messages whose test timed out (core/loss). The evidence about their probe's health does not last,
-- so the decision is stored.
create table missing_messages (
  customer_id uuid not null,
  test_id uuid not null,
  monitor_id uuid not null,
  sent_at timestamptz not null,
  mx text,
  status text not null check (status in ('awaited', 'lost', 'excluded')),
  primary key (customer_id, test_id),
  foreign key (customer_id, monitor_id) references monitors
);
create index missing_messages_lost on missing_messages (monitor_id, sent_at) where status = 'lost';
create index missing_messages_by_age on missing_messages (status, sent_at);

-- A monitor gets its row with its first timeout.
create table loss_states (
  customer_id uuid not null,
  monitor_id uuid primary key,
  due_at timestamptz,
  loss jsonb,
  settled_at timestamptz not null default 'epoch',
  extra_tests jsonb not null default '{"left": 0, "asked_ms": []}',
  foreign key (customer_id, monitor_id) references monitors
);
create index loss_states_due on loss_states (due_at) where due_at is not null;

create index findings_notified_by_server on findings using gin ((facts->'servers')) where notified;

-- An earlier period has no loss rate, rather than one of zero.
alter table history add column losses_since timestamptz not null default 'epoch';
update history set losses_since = now() where exists (select from monitors);

grant select, insert, update, delete on missing_messages, loss_states to mailscout_app;
alter table missing_messages enable row level security;
alter table missing_messages force row level security;
create policy customer on missing_messages using (customer_matches(customer_id));
alter table loss_states enable row level security;
alter table loss_states force row level security;
create policy customer on loss_states using (customer_matches(customer_id));
