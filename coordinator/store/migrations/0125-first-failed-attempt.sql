-- Set if an attempt failed before the first failed test started: its test was still running, or passed later.
alter table incidents add column first_fail_at timestamptz;
