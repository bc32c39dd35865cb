-- Set if an attempt failed before the first failed test started: its test was still running, or passed later.
alter table incidents add column first_fail_at timestamptz;

-- The domain or host that was tested, because the monitor's target may change later.
alter table incidents add column domain text;

-- When the receipt came that says so.
alter table pages add column delivered_at timestamptz;
