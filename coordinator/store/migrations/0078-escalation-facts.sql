-- The hold that was logged last was text: 'mass outage', or the maintenance window as JSON.
update escalations
set progress = progress - 'hold' || jsonb_build_object('logged_hold', case
  when progress->>'hold' = 'mass outage' then '{"kind": "mass_outage"}'
  else (progress->>'hold')::jsonb || '{"kind": "maintenance"}' end)
where progress->>'hold' is not null;

-- With single sign-on, `name` is "NAME (ACCOUNT)". This is the NAME alone.
alter table api_keys add column person_name text;
update api_keys set person_name = substring(name from '^(.+) \([^()]*\)$')
where subject not like 'account:%';

-- The team's contact who acknowledged it, and therefore is not notified of that. It may have been deleted.
alter table escalations add column acknowledged_contact_id uuid;
update escalations e set acknowledged_contact_id = c.id from contacts c
where e.is_live and e.owner_id <> e.customer_id and c.customer_id = e.owner_id
  and starts_with(e.acknowledged_by || ' (', c.name || ' (');

-- `acknowledged_by` then is no name to show to people, but "SCOPE key ID".
alter table escalations add column acknowledged_by_unnamed_key boolean not null default false;
update escalations set acknowledged_by_unnamed_key = true
where acknowledged_by ~ '^(operator|customer|read) key ';
