-- The attempts that have failed since a destination's last success.
alter table destination_states
  add column channel text,
  add column failures integer not null default 0,
  add column failing_since timestamptz,
  add column failing_reason text,
  -- The latest failure came from a delivery receipt.
  add column is_undelivered boolean not null default false,
  add column is_reported boolean not null default false;

create index pages_about_destinations on pages (created_at)
  where kind in ('destination_disabled', 'destination_failing');
create index pages_monthly_tests on pages (address, created_at) where kind = 'test';
create index contact_methods_monthly_test on contact_methods (id) where options ? 'monthly_test';
