-- A claim reads the queue in its order, and finds what must go first by one look-up.
drop index pages_due;
create index pages_due on pages (due_at, id) where state in ('pending', 'sending') and merged_into is null;
create index pages_queued on pages (address, coalesce(incident_id, finding_id))
  where state in ('pending', 'sending') and merged_into is null;
