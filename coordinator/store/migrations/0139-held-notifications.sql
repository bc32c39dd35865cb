-- Why a notification waits on purpose, until `due_at`. That used to be a sentence in `last_error`.
alter table pages add column hold text;

-- An UNCONFIRMED or BLIND that a fault covered was never sent. It is now written once the cover ends.
with covered as (
  delete from pages
  where kind in ('unconfirmed', 'blind') and recipient = 'operator'
    and state in ('pending', 'sending', 'cancelled')
    and last_error is not null and attempts = (state = 'sending')::int
  returning customer_id, id)
delete from phone_links where (customer_id, page_id) in (select * from covered);

update pages set last_error = null,
  hold = case when facts ? 'rechecked_after_ms' then 'check' else 'outage' end
where state in ('pending', 'sending') and merged_into is null
  and last_error is not null and attempts = (state = 'sending')::int;

-- Queued before `last_failure` existed.
update pages set last_failure = last_error
where state in ('pending', 'sending') and last_failure is null and last_error is not null;
