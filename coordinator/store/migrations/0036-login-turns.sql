alter table jobs
  -- Of a monitor that logs in to a mailbox: the job is not sent before this time, so that locations take turns.
  add column turn_at timestamptz,
  -- Another location has logged in since this one failed to.
  add column retry_login boolean not null default false;
create index jobs_by_turn on jobs (monitor_id, turn_at) where turn_at is not null;
