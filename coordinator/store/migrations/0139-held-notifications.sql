-- Why a notification waits on purpose, until `due_at`. That used to be a sentence in `last_error`.
alter table pages add column hold text;

update pages set last_error = null, hold = case
    when kind in ('unconfirmed', 'blind') then 'fault'
    when facts ? 'rechecked_after_ms' then 'check'
    else 'outage' end
where state in ('pending', 'sending') and merged_into is null
  and last_error is not null and attempts = (state = 'sending')::int;

-- Queued before `last_failure` existed.
update pages set last_failure = last_error
where state in ('pending', 'sending') and last_failure is null and last_error is not null;
