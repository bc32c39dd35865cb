-- The locations that fail without an outage, and since when (core/monitors/failing-locations.ts).
alter table monitor_states add column failing_locations jsonb;

-- All monitors of its type became pending at once, by no edit of this one.
alter table pending_spans add column is_restart boolean not null default false;

-- Finds the conditions that exist already, all at once, so that they share a summary.
update monitor_states set judge_at = least(judge_at, now()) where decision = 'partial';
insert into finding_reviews (customer_id, monitor_id)
  select customer_id, monitor_id from monitor_states where decision = 'pending'
  union
  select customer_id, monitor_id from full_results
  where id >= first_id_at(now() - interval '1 day') and outcome in ('refused', 'bounced', 'deferred');
