-- A monitor stores what its user wants. The columns of its settings hold what is derived from that.
alter table monitors
  add column wish jsonb not null default '{}',
  -- The probes that count towards its quorum, and how many independent locations they are.
  add column counted_probes uuid[] not null default '{}',
  add column locations int not null default 0,
  -- By probe: a pass of the present target, and why a probe that the monitor needs has none.
  add column joined jsonb not null default '{}',
  add column trials jsonb not null default '{}',
  -- The interval without sending limits, and the limit that lengthens it.
  add column wanted_period_s int,
  add column slowed_by jsonb,
  add column derive_at timestamptz,
  -- A digest of the probes and the service level at its last assignment.
  add column reviewed_for text not null default '';
create index monitors_to_derive on monitors (derive_at) where derive_at is not null;
create index monitors_by_review on monitors (reviewed_for) where deleted_at is null;
create index monitors_with_trials on monitors (id) where trials <> '{}' and deleted_at is null;
create index monitors_slowed on monitors (id) where slowed_by is not null and deleted_at is null;
create index audit_log_of_settings on audit_log (object, id) where detail ? 'time_to_alert' or detail ? 'was';

alter table service_levels add column preset text check (preset in ('quick', 'classic'));
alter table imports alter column preset drop not null, alter column preset drop default;

-- A new host sends from another address, so it has to pass again.
alter table probes drop column kept_address, drop column kept_address_since, add column host_since timestamptz;

-- A number that a default or a preset could have produced is derived. Any other was set.
with shared as (
  select
    coalesce(bool_or(concat(health#>>'{abilities,relay}', ' ', health#>>'{inbox_source,host}')
      ~* 'google|gmail|outlook|office|microsoft'), false) as has_limit,
    -- A relay has a cap, which this many Quick monitors of one customer reach.
    min(coalesce((health->>'relay_per_hour')::int, 60) * 0.9 / 12)
      filter (where health#>>'{abilities,relay}' is not null) as monitors_at_cap
  from probes where retired_at is null),
facts as (
  select m.*, l.period_min_s, l.mode as level_mode, l.quorum as level_quorum, t.is_mail,
    l.name = 'own' and l.quorum = 1 and l.vantages > 1 as is_own_level,
    case when l.quorum = 1 then 1
      else least(l.vantages, greatest(1, (coalesce(m.daily_budget, 1000) + 2) / 5)) end as usual_vantages,
    greatest(case when t.is_mail then 1200 else 60 end, l.period_min_s) as usual_period_s,
    ceil(86400 / greatest(1, floor((m.daily_budget - (3 * m.vantages - 2)
      - greatest(m.vantages + 1, m.daily_budget * 0.1)) / (2 * m.vantages)))) as budget_period_s,
    m.follow_up and (shared.has_limit or m.kind = 'forward'
      or count(*) filter (where t.is_mail) over (partition by m.customer_id) > shared.monitors_at_cap
      or concat(m.target->>'address', ' ', m.target->>'host', ' ', m.target#>>'{mailbox,host}', ' ', (
          select string_agg(mx, ' ') from routes r where r.customer_id = m.customer_id and r.monitor_id = m.id))
        ~* 'google|gmail|outlook|office365|microsoft') as may_be_limited
  from monitors m
  join customers c on c.id = m.customer_id
  join service_levels l on l.id = c.service_level_id
  cross join shared
  cross join lateral (select m.kind in ('roundtrip', 'forward', 'mailbox', 'outgoing') as is_mail) t
  where m.deleted_at is null),
wishes as (
  select customer_id, id, is_mail, jsonb_strip_nulls(jsonb_build_object(
    'preset', case when follow_up then 'quick' end,
    'period_s', case
      when period_s = usual_period_s then null
      when period_s = case when budget_period_s <= 60 then budget_period_s
        else ceil(budget_period_s / 60) * 60 end and daily_budget is not null then null
      -- Quick, with any number of locations that had no probe.
      when follow_up and period_s in (
        select greatest(period_min_s, least(1200, 300 * vantages / n)) from generate_series(1, vantages) n)
        then null
      when may_be_limited and period_s % 60 = 0 and
        period_s between 300 and case when vantages < 3 then 3600 else usual_period_s end then null
      else period_s end,
    'timeout_s', nullif(timeout_s, case when is_mail then 600 else 10 end),
    'slow_s', nullif(slow_s, case when is_mail then 120 else 2 end),
    'retest_wait_s', case when retest_wait_s <> 30 and (is_mail or retest_wait_s <> 75) then retest_wait_s end,
    'hard_confirm_s', nullif(hard_confirm_s, 180),
    'open_period_s', case when daily_budget is null then nullif(open_period_s, least(300, period_s)) end,
    -- The button "Use a quorum of two" gave up to three.
    'vantages', case when not (is_own_level and vantages <= 3) then nullif(vantages, usual_vantages) end,
    'quorum', nullif(quorum, least(greatest(2, level_quorum), vantages)),
    'mode', case when mode <> level_mode and not (mode = 'seed' and (vantages = 1 or not is_mail or is_own_level))
      then mode end)) as wish
  from facts)
update monitors m set wish = w.wish,
  wanted_period_s = case when w.is_mail and not w.wish ? 'period_s' then m.period_s end,
  -- The locations that have passed have joined. A paused monitor has no assignments.
  counted_probes = array(
    select p.id from probes p
    where p.retired_at is null
      and (m.pause is not null or p.id in (
        select a.probe_id from assignments a
        where a.customer_id = m.customer_id and a.monitor_id = m.id and a.withdrawn_at is null))
      and (
        select true from results r
        where r.customer_id = m.customer_id and r.monitor_id = m.id and r.probe_id = p.id
          and r.outcome in ('ok', 'slow') limit 1))
from wishes w where m.customer_id = w.customer_id and m.id = w.id;

-- Its monitors started with one location, because the quorum did not follow the probes.
update service_levels set quorum = 2 where name = 'own' and quorum = 1 and vantages > 1;

update import_rows set outcome = jsonb_set(outcome, '{details}', (
  select jsonb_agg(case when detail ? 'coverage' then jsonb_set(detail, '{coverage,warnings}', '[]') else detail end
    order by place)
  from jsonb_array_elements(outcome->'details') with ordinality as d (detail, place)))
where jsonb_path_exists(outcome, '$.details[*].coverage');
