-- Test messages on all channels are in one table, which keeps its name.
alter table sms_tests
  add column channel text not null default 'sms',
  add column outcome text not null default 'unknown',
  add column response text;
insert into sms_tests (id, customer_id, channel, address, outcome, response, created_at, state)
select id, customer_id, channel, address, outcome, response, created_at,
  case when outcome in ('accepted', 'unknown') then outcome else 'not_accepted' end
from test_messages;
drop table test_messages;
create index sms_tests_by_creation on sms_tests (created_at);
