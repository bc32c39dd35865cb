alter table monitors
  drop constraint monitors_kind_check,
  add constraint monitors_kind_check check (kind in ('roundtrip', 'smtp', 'imap', 'pop3', 'mailbox', 'forward'));
create index monitors_forwards on monitors (id) where kind = 'forward' and deleted_at is null;

-- The customer forwards test messages to the forward mailbox with +TAG. It is not `report_tag`, because that one
-- is published in DNS.
alter table customers
  add column forward_tag text not null default right(replace(gen_random_uuid()::text, '-', ''), 15);
