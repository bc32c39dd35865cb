-- What has happened at an SMS gateway. The fingerprint stands for all of its settings, so that nothing is
-- known of a gateway that has been changed.
create table gateway_states (
  fingerprint text primary key,
  -- The first acceptance, or the one that ended the last failures.
  accepted_at timestamptz,
  -- These describe the failures since the last acceptance.
  failed_at timestamptz,
  said text,
  is_certain boolean not null default false,
  unavailable_since timestamptz,
  -- Short hashes of the numbers that it rejected without a known reason.
  rejected_numbers int[] not null default '{}',
  affects_alerts boolean not null default false,
  -- From the receipts of notifications. Only a failure that blames the sender is noted.
  delivered_at timestamptz,
  blocked_at timestamptz,
  blocked_said text
);
grant select, insert, update on gateway_states to mailscout_app;

-- Of the gateway that took the SMS.
alter table pages add column gateway_fingerprint text;
create index pages_answered_by_gateway on pages (gateway_fingerprint, accepted_at)
  where answered_at is not null and doubts = 0;

alter table sms_tests add column gateway_fingerprint text, add column receipt jsonb;
create index sms_tests_arrived on sms_tests (gateway_fingerprint, id) where arrived;
create index sms_tests_of_gateway on sms_tests (gateway_fingerprint, id)
  where customer_id is null or receipt->>'cause' = 'sender';

-- A gateway that took its newest test keeps that result. The next start replaces this with its fingerprint.
update sms_tests t set gateway_fingerprint = 'named ' || newest.gateway
from (
  select distinct on (attempt->>'gateway') id, attempt->>'gateway' as gateway, attempt->>'outcome' as outcome
  from sms_tests, jsonb_array_elements(attempts) attempt
  where customer_id is null
  order by attempt->>'gateway', id desc) newest
where t.id = newest.id and newest.outcome not in ('refused', 'unavailable');
