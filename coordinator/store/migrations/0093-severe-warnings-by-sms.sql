-- Existing policies send no SMS that they did not send before. New ones get their value from the API.
alter table escalation_policies add column severe_warnings_by_sms boolean not null default false;
