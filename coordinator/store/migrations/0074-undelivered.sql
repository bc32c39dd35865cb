-- The messages that a gateway has reported as not delivered, to choose the next message's gateway.
create index pages_undelivered on pages (address, created_at)
  where receipts @? '$.* ? (@.delivery == "failed")';
