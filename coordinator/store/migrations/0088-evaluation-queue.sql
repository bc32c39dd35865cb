-- Monitors that got a result while their row in monitor_states was locked. Ingest does not wait for the lock.
create table evaluation_requests (
  customer_id uuid not null,
  monitor_id uuid not null
);
grant select, insert, update, delete on evaluation_requests to mailscout_app;
alter table evaluation_requests enable row level security;
alter table evaluation_requests force row level security;
create policy customer on evaluation_requests
  using (customer_matches(customer_id)) with check (customer_matches(customer_id));

-- Confirmations in progress are evaluated first.
create index monitor_states_due_by_urgency
  on monitor_states ((decision in ('suspected', 'partial', 'unconfirmed')), judge_at)
  where judge_at is not null;

-- It was written for every job, and never read.
alter table jobs drop column sent_at;

-- Thousands of outages take long to count, so their count is used until this time.
alter table fleet add column recount_at timestamptz;

-- Finds the confirmations among thousands of waiting first tests.
create index jobs_to_send_first on jobs (probe_id, expires_at) where taken_at is null and cause <> 'test_now';
