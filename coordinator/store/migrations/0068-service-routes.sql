-- Service monitors get hourly route checks too. The first ones are spread over an hour.
insert into route_surveys (customer_id, monitor_id, due_at)
  select customer_id, id, now() + random() * interval '1 hour' from monitors
  where deleted_at is null and kind in ('smtp', 'imap', 'pop3')
  on conflict do nothing;
