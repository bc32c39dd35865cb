-- For a reply: what its sender was sent.
create index pages_to_phones on pages (address, created_at)
  where channel in ('sms', 'voice') and merged_into is null;
