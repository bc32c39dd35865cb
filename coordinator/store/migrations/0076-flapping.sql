-- Earlier versions kept a flapping incident open after its recovery. The next evaluation resolves it.
update monitor_states set judge_at = now() where state #>> '{incident,well_since_ms}' is not null;

-- If it has failed again since it was acknowledged, that is a new outage of which nobody was alerted.
with silenced as (
  update escalations e set acknowledged_at = null, acknowledged_by = null,
    progress = progress - 'last' - 'next' - 'hastened'
  from monitor_states s
  where s.incident_id = e.subject_id and s.state #>> '{incident,well_since_ms}' is null and exists (
    select from incident_events v
    where v.customer_id = e.customer_id and v.incident_id = e.subject_id and v.type = 'fails_again'
      and v.at > e.acknowledged_at)
  returning e.customer_id, e.owner_id, e.subject_id)
insert into alert_reviews (customer_id, owner_id, subject_id) select * from silenced;
