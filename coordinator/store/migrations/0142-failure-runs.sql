-- Failed tests with no pass between them, whether or not a quorum confirmed an outage.
create table failure_runs (
  customer_id uuid not null,
  monitor_id uuid not null,
  last_good_at timestamptz,
  after_gap boolean not null,
  since_at timestamptz not null,
  last_fail_at timestamptz not null,
  until_at timestamptz not null,
  first_pass_at timestamptz,
  primary key (customer_id, monitor_id, since_at),
  foreign key (customer_id, monitor_id) references monitors
);
grant select, insert, update, delete on failure_runs to mailscout_app;
alter table failure_runs enable row level security, force row level security;
create policy customer on failure_runs using (customer_matches(customer_id));

-- Earlier releases kept only one set of votes of an unconfirmed incident, so it stands for the whole incident.
insert into failure_runs
select customer_id, monitor_id, case when last_good_at < since_at then last_good_at end, false, since_at,
  greatest(since_at, coalesce(resolved_at, now())), greatest(since_at, coalesce(resolved_at, now())),
  case when not closed then resolved_at end
from incidents i
where kind = 'unconfirmed'
  and exists (
    select from jsonb_array_elements(vantages) vote
    where vote->>'reason' in ('failed', 'probe_unproven', 'awaiting_proof', 'retest_awaited')
      and vote->>'outcome' <> 'blocked')
  and not exists (select from jsonb_array_elements(vantages) vote where vote->>'vote' = 'pass')
on conflict do nothing;
