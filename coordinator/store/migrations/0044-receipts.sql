alter table pages
  -- The first final delivery receipt of each gateway, by name. It may come while the page is still `sending`.
  add column receipts jsonb not null default '{}',
  -- What became of the latest accepted attempt. Null: no receipt was asked for.
  add column delivery text,
  -- When to evaluate `receipts`, or to give up waiting for one.
  add column receipt_due_at timestamptz;
create index pages_by_receipt_due on pages (receipt_due_at) where receipt_due_at is not null;

-- The link in a test SMS.
alter table sms_tests add column token_hash text unique;

-- Replies that have been handled, because providers repeat them.
create table sms_replies (
  gateway text not null,
  message_id text not null,
  received_at timestamptz not null default now(),
  primary key (gateway, message_id)
);
grant select, insert, delete on sms_replies to mailscout_app;
