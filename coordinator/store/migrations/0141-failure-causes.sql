-- The accounts for e-mail, calls and ntfy now have rows too, under fixed keys.
alter table gateway_states
  add column cause text,
  add column blocked_cause text,
  -- Failures that count against the account only if there are several: in responses, and in receipts.
  add column rejected jsonb not null default '[]',
  add column undelivered jsonb not null default '[]';
update gateway_states set is_certain = is_certain or cardinality(rejected_numbers) >= 3,
  blocked_cause = case when blocked_at is not null then 'sender' end;
alter table gateway_states drop column rejected_numbers;

-- Of the latest failure; and the gateway at which a disabled number has opted out.
alter table destination_states add column cause text, add column opted_out_at_gateway text;

drop index sms_tests_of_gateway;
create index sms_tests_of_gateway on sms_tests (gateway_fingerprint, id)
  where customer_id is null or receipt ? 'cause';
