-- The hold that was logged last was text: 'mass outage', or the maintenance window as JSON.
update escalations
set progress = progress - 'hold' || jsonb_build_object('logged_hold', case
  when progress->>'hold' = 'mass outage' then '{"kind": "mass_outage"}'
  else (progress->>'hold')::jsonb || '{"kind": "maintenance"}' end)
where progress->>'hold' is not null;
