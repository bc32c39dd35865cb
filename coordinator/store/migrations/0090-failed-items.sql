-- The items of background work that threw. Their own rows stay as they are, and claims skip them until
-- retry_at. The item '' is a whole queue or job.
create table failed_items (
  queue text not null,
  item text not null,
  name text not null,
  error text not null,
  delays_alerts boolean not null,
  attempts int not null default 1,
  since_at timestamptz not null default now(),
  retry_at timestamptz not null,
  -- An item that has not failed again by then has left its queue.
  expires_at timestamptz not null,
  primary key (queue, item)
);
grant select, insert, update, delete on failed_items to mailscout_app;
