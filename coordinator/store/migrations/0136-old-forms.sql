-- Rewrites what versions up to 0.7 stored in other forms, so that the coordinator reads only one.

-- Up to 0.4, a cause was only a sentence. These are the facts that decisions and short texts need.
create function pg_temp.facts_of(sentence text) returns jsonb language sql immutable as $$
  select jsonb_strip_nulls(jsonb_build_object('doubt', doubt) || case
    when cap is not null then jsonb_build_object('code', 'relay_cap', 'relay_per_hour', cap[1]::numeric)
    when reason_code is not null then jsonb_build_object('code', 'no_connection', 'reason_code', reason_code,
      'direction', split_part(failure[1], ' ', 1), 'host', failure[3])
    else jsonb_build_object('code', 'verbatim', 'reason', rest) end)
  from (select) one
  left join (values
    ('probe not verified: ', 'not_verified'), ('our probe unproven: ', 'not_verified'),
    ('probe may be faulty: ', 'may_be_faulty'), ('our probe fails widely: ', 'may_be_faulty'),
    ('probe may be greylisted: ', 'may_be_greylisted'),
    ('our probe perhaps greylisted: ', 'may_be_greylisted'),
    ('responder may not know probe: ', 'unknown_to_responder')
  ) doubts (prefix, doubt) on starts_with(sentence, prefix)
  cross join substr(sentence, coalesce(length(prefix), 0) + 1) rest
  cross join regexp_match(rest, '^tests skipped at the relay cap of ([0-9]+) ') cap
  cross join regexp_match(rest, '^(?:(incoming|outgoing|both directions): )?([a-z ]+) (\S+)$') failure
  left join (values
    ('connection refused by', 'connection_refused'), ('connection reset by', 'connection_reset'),
    ('no route to', 'no_route'), ('timed out connecting to', 'timed_out'),
    ('no connection to', 'session_failed')
  ) events (event, reason_code) on event = failure[2]
$$;

update incidents
set cause = jsonb_build_object('place', null, 'facts', pg_temp.facts_of(coalesce(cause ->> 'text', ''))) || cause
where not cause ? 'facts';

update incidents set quorum = jsonb_set(quorum, '{votes}', (
  select jsonb_agg('{"failing_since_ms": null}' || vote order by place)
  from jsonb_array_elements(quorum -> 'votes') with ordinality as votes (vote, place)))
where quorum @? '$.votes[*] ? (!exists(@.failing_since_ms))';

update monitor_states set failing_locations = failing_locations || '{"regions": []}'
where not failing_locations ? 'regions';

-- Up to 0.4, a flapping incident stayed open after its recovery. The engine still sends that recovery.
with recovered as (
  select customer_id, monitor_id, incident_id, (state #>> '{incident,well_since_ms}')::float8 as well_ms,
    floor(extract(epoch from now()) * 1000)::bigint as now_ms
  from monitor_states where state #>> '{incident,well_since_ms}' is not null
), states as (
  update monitor_states s set incident_id = null, decision = 'up', decision_reason = 'recovered',
    decision_since = now(), judge_at = now(), quiet = false,
    state = state || jsonb_build_object('decision', 'up', 'reason', 'recovered', 'decision_since_ms', now_ms,
      'incident', null, 'suspicion', null, 'hedge', null,
      'settled_all_ms', greatest(well_ms, (state ->> 'settled_all_ms')::float8))
  from recovered r where s.customer_id = r.customer_id and s.monitor_id = r.monitor_id
), ended as (
  update incidents i set resolved_at = now(), first_pass_at = to_timestamp(well_ms / 1000), last_fail_at = (
    select max(started_at) from results t
    where t.customer_id = i.customer_id and t.monitor_id = i.monitor_id
      and t.started_at between i.since_at and to_timestamp(well_ms / 1000)
      and t.outcome not in ('ok', 'slow', 'not_run'))
  from recovered r where i.customer_id = r.customer_id and i.id = r.incident_id and i.resolved_at is null
  returning i.customer_id, i.id, now_ms
), logged as (
  -- The log is sorted by id, which starts with the time.
  insert into incident_events (customer_id, incident_id, id, at, type, detail)
  select customer_id, id, (lpad(to_hex(now_ms), 12, '0') || '7' || right(gen_random_uuid()::text, 21))::uuid,
    now(), 'resolved', '{"votes": []}'
  from ended
)
insert into alert_reviews (customer_id, owner_id, subject_id)
select e.customer_id, e.owner_id, e.subject_id from escalations e join ended on ended.id = e.subject_id;

-- Only these notifications can still be worded: an SMS is sent again if its receipt reports a failure.
create temporary view unsent as select * from pages
where merged_into is null and (state in ('pending', 'sending') or delivery in ('awaited', 'missing'));

-- Up to 0.2, an SMS was only its text.
update unsent set facts = jsonb_strip_nulls(jsonb_build_object('type', 'text',
  'text', regexp_replace(text, '^\(repeat\) |\. Code [A-Za-z0-9_]+$', '', 'g'),
  'code', substring(text from '\. Code ([A-Za-z0-9_]+)$')))
where facts is null;

update unsent set facts = facts || jsonb_build_object('reason_facts', pg_temp.facts_of(facts ->> 'reason'))
where facts ->> 'type' = 'summary' and facts ->> 'of' <> 'resolved' and not facts ? 'reason_facts';

update unsent set facts = facts || jsonb_build_object('location_count',
  jsonb_array_length((facts -> 'failing_regions') || (facts -> 'passing_regions')))
where facts ? 'failing_regions' and not facts ? 'location_count';

-- 0.5 and 0.6 stored a second sentence, which only an SMS used.
update unsent set facts = facts - 'brief_cause'
  || case when channel = 'sms' then jsonb_build_object('cause', facts -> 'brief_cause') else '{}' end
where facts ? 'brief_cause';

-- Up to 0.4, this was the only warning that names a time. With its source, it is worded in the reader's zone.
update unsent p set facts = p.facts || jsonb_build_object('source', jsonb_build_object(
  'kind', f.kind, 'facts', f.facts,
  'close_reason', case when p.facts ->> 'type' = 'warning_cleared' then f.close_reason end,
  'situation', jsonb_build_object('now_ms', floor(extract(epoch from p.created_at) * 1000),
    'mail_arrives', p.facts ->> 'text' ~ '(by other routes|for other clients)$')))
from findings f
where f.id = p.finding_id and f.kind = 'route_failing' and p.facts ? 'finding_id' and not p.facts ? 'source';

-- Up to 0.5, PagerDuty knew these warnings by the id of the notification.
update unsent set facts = jsonb_build_object('warning_id', id) || facts
where not facts ? 'warning_id' and facts ->> 'type' in ('destination_disabled', 'destination_failing',
  'probe_rejected', 'probe_listed', 'relay_capped', 'sms_exceeded');

drop view unsent;

-- An import row of 0.3 has only a label for each thing that it creates.
update import_rows set outcome = outcome || jsonb_build_object('details', (
  select jsonb_agg(jsonb_build_object('label', label, 'key', number || ' ' || place, 'settings', '',
    'list', case when starts_with(label, 'customer ') then 'customers'
      when starts_with(label, 'contact ') then 'contacts'
      when starts_with(label, 'escalation policy ') then 'escalation_policies'
      when starts_with(label, 'mail system ') then 'mail_systems' else 'monitors' end) order by place)
  from jsonb_array_elements_text(outcome -> 'created') with ordinality as created (label, place)))
where outcome -> 'created' <> '[]' and not outcome ? 'details';

update import_rows set outcome = jsonb_set(outcome, '{details}', (
  select jsonb_agg(jsonb_set(detail, '{coverage,uses_sms}', 'false') order by place)
  from jsonb_array_elements(outcome -> 'details') with ordinality as details (detail, place)))
where outcome @? '$.details[*].coverage ? (!exists(@.uses_sms))';

drop function pg_temp.facts_of;
