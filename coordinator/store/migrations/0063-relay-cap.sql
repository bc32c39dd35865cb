-- When the probe last skipped a test because a customer had reached the relay's hourly cap.
alter table probes
  add column relay_capped_at timestamptz,
  add column relay_capped jsonb;
