-- The time that tests covered (store/coverage.ts), so that time without any is not taken for uptime.

-- Null in roll-ups from before this migration. It may reach beyond the end of its hour or day.
alter table rollups add column covered tstzmultirange;
alter table history add column coverage_since timestamptz not null default now();

-- A test covers the interval that applied when it began, not the one that applies today.
create table period_changes (
  customer_id uuid not null,
  monitor_id uuid not null,
  at timestamptz not null,
  old_period_s int not null,
  primary key (customer_id, monitor_id, at)
);

-- Nobody recorded the earlier intervals of a monitor that was changed. The longest one invents no gap.
insert into period_changes
  select m.customer_id, m.id, coalesce(min(a.assigned_at), now()), 86400
  from monitors m
  left join assignments a on a.customer_id = m.customer_id and a.monitor_id = m.id and a.generation = m.generation
  where m.generation > 1 and m.deleted_at is null
  group by m.customer_id, m.id;

create function record_period_change() returns trigger language plpgsql as $$
begin
  insert into period_changes values (old.customer_id, old.id, now(), old.period_s) on conflict do nothing;
  return null;
end
$$;
create trigger period_changed after update of period_s on monitors for each row
  when (old.period_s <> new.period_s) execute function record_period_change();

grant select, insert on period_changes to mailscout_app;
alter table period_changes enable row level security;
alter table period_changes force row level security;
create policy customer on period_changes using (customer_matches(customer_id));
