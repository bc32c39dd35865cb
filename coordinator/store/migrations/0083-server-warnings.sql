-- A warning is about a monitor or about a reporter's server. The operator's have the team's id as their owner.
alter table findings alter column monitor_id drop not null,
  add column reporter_id uuid references reporters (id) on delete cascade,
  add constraint findings_subject check ((monitor_id is null) <> (reporter_id is null));
create index findings_by_reporter on findings (reporter_id, id) where reporter_id is not null;
create unique index findings_open_of_reporter on findings (reporter_id, kind, key)
  where closed_at is null and reporter_id is not null;

-- When its warnings are next reviewed. Null before its first report, and once it is revoked and all is sent.
alter table reporters add column review_at timestamptz;
create index reporters_to_review on reporters (review_at) where review_at is not null;

-- The highest figures of each five minutes. Whose they are is checked through the reporter.
create table queue_samples (
  reporter_id uuid not null references reporters (id) on delete cascade,
  at timestamptz not null,
  messages int8 not null,
  deferred int8 not null,
  held int8 not null,
  oldest_s int8,
  is_partial boolean not null,
  primary key (reporter_id, at)
);
grant select, insert, update, delete on queue_samples to mailscout_app;
