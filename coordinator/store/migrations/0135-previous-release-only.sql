-- Only the probes of the previous release connect, and their version says what they understand.
alter table probes drop column capabilities;

-- Up to 0.4, a probe said only in a sentence where it receives replies. Its last report stays until it has
-- been upgraded.
update probes set health = health || jsonb_build_object('inbox_source', case
    when health->>'inbox_detail' ~ '^reading .* at \S'
      then jsonb_build_object('kind', 'mailbox',
        'host', substring(health->>'inbox_detail' from '^reading .* at (\S+)'))
    when health->>'inbox_detail' like 'listening %' then '{"kind": "listener"}' end)
where not health ? 'inbox_source';

-- The same for why a test failed. Only the results that can still become the cause of an incident need the
-- code, so older weeks are not read.
create function pg_temp.reason_codes(outcome text, reason text) returns jsonb language sql immutable as $$
  select case
    when per_hour is not null then jsonb_build_object('reason_code', 'relay_cap', 'relay_per_hour', per_hour,
      -- Customers read their results, and cannot follow this advice.
      'reason', replace(reason, ', or raise MAILSCOUT_RELAY_PER_HOUR on the probe', ''))
    when outcome = 'unreachable' then jsonb_build_object('reason_code', case
      when own ~ '\yECONNREFUSED\y' then 'connection_refused'
      when own ~ '\yECONNRESET\y' then 'connection_reset'
      when own ~ '\yE(HOST|NET)(UNREACH|DOWN)\y' then 'no_route'
      when own like 'The timeout is too short%' then 'greeting_unfinished'
      when own ~ '\yETIMEDOUT\y| within [\d.]+ s\y|\ytimed out\y' then 'timed_out'
      else 'session_failed' end) end
  from (
    -- The rest is about other hosts than the one that the result names.
    select split_part(reason, ' Also tried: ', 1) as own,
      substring(reason from '^This customer has used its (\d{1,7}) relayed messages an hour')::int as per_hour
  ) parts
$$;

update full_results set detail = detail || pg_temp.reason_codes(outcome, detail->>'reason')
where id >= first_id_at(now() - interval '8 days') and outcome in ('unreachable', 'not_run')
  and detail ? 'reason' and not detail ? 'reason_code'
  and pg_temp.reason_codes(outcome, detail->>'reason') is not null;

drop function pg_temp.reason_codes;
