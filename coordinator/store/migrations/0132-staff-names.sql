-- Customers must not read the names of the operator's people. `by` becomes "operator", and the name moves to
-- `staff_name` beside it, which only the operator is shown.
alter table customer_actions add column staff_name text;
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
set detail = e.detail || jsonb_build_object('by', 'operator', 'staff_name', e.detail->'by')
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

-- An SMS may have the name shortened or in other letters. Then none of its text can stay.
update pages
set facts = facts || '{"by": "operator"}',
  text = case when strpos(text, facts->>'by') > 0 then replace(text, facts->>'by', 'operator')
    else 'Acknowledged by operator' end
where facts ? 'by' and recipient <> 'operator' and incident_id is not null
  and customer_id <> '00000000-0000-7000-8000-000000000005'
  and pg_temp.is_staff(customer_id, facts->>'by', '{incident.acknowledge}', listed || incident_id);

update monitors set pause = pause || jsonb_build_object('by', 'operator', 'staff_name', pause->'by')
where pause is not null
  and pg_temp.is_staff(customer_id, pause->>'by', '{monitor.pause, customer.pause}', array[id, customer_id]);

update customer_actions set actor = 'operator', staff_name = actor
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
