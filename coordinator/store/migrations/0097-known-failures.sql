-- While a monitor is down: how each location fails. A result that fails in another way is evaluated at once.
alter table monitor_states add column failures jsonb not null default '[]';
