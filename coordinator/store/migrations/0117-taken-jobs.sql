-- With all of a probe's jobs in it, the planner could choose this index to find those that are not taken, and
-- then read thousands of taken ones each time.
drop index jobs_of_probe;
create index jobs_taken on jobs (probe_id, expires_at) where taken_at is not null;
