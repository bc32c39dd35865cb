-- A paused monitor is neither tested nor judged.
alter table monitors
  -- {since_ms, by, with_customer}; null: it runs.
  add column pause jsonb,
  add column resume_at timestamptz;
create index monitors_paused on monitors (customer_id) where pause is not null;
create index monitors_to_resume on monitors (resume_at) where resume_at is not null;

-- The pauses that are over.
create table pauses (
  customer_id uuid not null,
  monitor_id uuid not null,
  start_at timestamptz not null,
  end_at timestamptz not null,
  primary key (customer_id, monitor_id, end_at),
  foreign key (customer_id, monitor_id) references monitors
);
grant select, insert on pauses to mailscout_app;
alter table pauses enable row level security;
alter table pauses force row level security;
create policy customer on pauses using (customer_matches(customer_id));

drop index monitor_states_not_up;
create index monitor_states_not_up on monitor_states (customer_id, monitor_id)
  where decision <> 'up' or decision_reason = 'paused';
