-- The operator's pages have a worker of their own, which must not read through the customers' backlog.
create index pages_due_to_operator on pages (due_at)
  where state in ('pending', 'sending') and recipient = 'operator';
