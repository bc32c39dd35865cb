-- A probe is drained while drained_until is in the future. Nothing has to happen when that time passes.
alter table probes add column drained_at timestamptz, add column drained_until timestamptz;
