-- Customers must not read the names of the operator's people. `by` becomes "operator", and the name moves to
-- `staff_actor` beside it, which only the operator is shown.
alter table customer_actions add column staff_actor text;
-- Warnings and drills keep their names, and note whose they are.
alter table findings add column muted_by_staff boolean not null default false,
  add column acknowledged_by_staff boolean not null default false;
alter table drills add column started_by_staff boolean not null default false,
  add column ended_by_staff boolean not null default false;

create temporary table staff as
select name from api_keys where customer_id is null and name is not null
union select l.actor from audit_log l join api_keys k on k.id = l.api_key_id where k.customer_id is null;

-- The audit log tells a customer's own person from one of the staff with the same name.
create temporary table own_acts as
select distinct l.customer_id, s.name, l.action, right(l.object, 36) as object_id
from audit_log l
left join api_keys k on k.id = l.api_key_id
join staff s on case when k.id is null then starts_with(l.actor, 'contact ' || s.name || ' by ')
  else k.customer_id is not null and l.actor = s.name end
where l.action in ('incident.acknowledge', 'incident.resolve', 'monitor.pause', 'monitor.delete',
  'customer.pause', 'finding.mute', 'finding.acknowledge', 'drill.start', 'drill.acknowledge', 'drill.stop');
create index on own_acts (customer_id, name);

create function pg_temp.is_staff(customer uuid, who text, actions text[], objects uuid[]) returns boolean
language sql stable as $$
  select who in (select name from staff) and not exists (
    select from own_acts
    where customer_id = customer and name = who and action = any(actions) and object_id = any(objects::text[]))
$$;

update incident_events e
set detail = e.detail || jsonb_build_object('by', 'operator', 'staff_actor', e.detail->'by')
from incidents i, (values
  ('acknowledged', '{incident.acknowledge}'::text[]), ('resolved_by_hand', '{incident.resolve}'),
  ('monitor_paused', '{monitor.pause, customer.pause}'), ('monitor_deleted', '{monitor.delete}')
) as act (type, actions)
where i.customer_id = e.customer_id and i.id = e.incident_id and e.type = act.type
  and pg_temp.is_staff(e.customer_id, e.detail->>'by', act.actions, array[i.id, i.monitor_id, i.customer_id]);

update incidents set acknowledged_by = 'operator' where acknowledged_by is not null
  and pg_temp.is_staff(customer_id, acknowledged_by, '{incident.acknowledge}', array[id]);

update escalations e set acknowledged_by = 'operator' from incidents i
where i.id = e.subject_id and e.owner_id = i.customer_id and i.acknowledged_by = 'operator'
  and e.acknowledged_by is not null;

-- The log keeps what was sent, and customers are shown `customer_text`. A message that waits is sent with that.
-- Only these sentences name a person, and a monitor or server may have the same name.
with named as (
  select customer_id, incident_id, '(?:'
    || string_agg(regexp_replace(detail->>'staff_actor', '([][\\^$.|?*+(){}])', '\\\1', 'g'), '|')
    || ')' as pattern
  from incident_events where type = 'acknowledged' and detail ? 'staff_actor'
  group by customer_id, incident_id
), found as (
  select p.id, p.state in ('pending', 'sending') as is_waiting,
    coalesce(p.facts->>'by' ~ ('^' || pattern || '$'), false) as is_signed,
    nullif(regexp_replace(
      regexp_replace(p.text, '(Acknowledged:? by:? |By: )' || pattern || '(?![[:alnum:]])', '\1operator', 'g'),
      '(?<![[:alnum:]])' || pattern || '(?= acknowledged the incident)', 'The operator', 'g'), p.text) as hidden
  from named join pages p using (customer_id, incident_id)
  where p.recipient <> 'operator' and p.facts is not null
), changed as (
  -- An SMS may have the name shortened, or in other letters.
  select id, is_waiting, is_signed, coalesce(hidden, 'Acknowledged by operator') as customer_text
  from found where is_signed or hidden is not null
)
update pages p
set text = case when is_waiting then customer_text else p.text end,
  facts = p.facts || case when not is_waiting then jsonb_build_object('customer_text', customer_text)
    when is_signed then '{"by": "operator"}' else '{}' end
from changed where p.id = changed.id;

update monitors set pause = pause || jsonb_build_object('by', 'operator', 'staff_actor', pause->'by')
where pause is not null
  and pg_temp.is_staff(customer_id, pause->>'by', '{monitor.pause, customer.pause}', array[id, customer_id]);

update customer_actions set actor = 'operator', staff_actor = actor
where pg_temp.is_staff(customer_id, actor, '{customer.pause}', array[customer_id]);

update findings set muted_by_staff = true
where muted_by is not null and pg_temp.is_staff(customer_id, muted_by, '{finding.mute}', array[id]);
update findings set acknowledged_by_staff = true where acknowledged_by is not null
  and pg_temp.is_staff(customer_id, acknowledged_by, '{finding.acknowledge}', array[id]);
update drills set started_by_staff = true
where pg_temp.is_staff(customer_id, started_by, '{drill.start}', array[id]);
update drills set ended_by_staff = true
where pg_temp.is_staff(customer_id, ended_by, '{drill.acknowledge, drill.stop}', array[id]);

drop function pg_temp.is_staff;
drop table staff, own_acts;
