-- What a monitor, contact, mail system or customer was until an edit (store/history/former-versions.ts).
create table former_versions (
  customer_id uuid not null,
  id uuid not null,
  -- Infinite for the last version of a row that has been deleted.
  until_at timestamptz not null,
  name text not null,
  -- Only a monitor has these.
  kind text,
  target jsonb,
  mail_system_id uuid,
  search_text text,
  primary key (customer_id, id, until_at)
);
alter table former_versions enable row level security, force row level security;
create policy customer on former_versions using (customer_matches(customer_id))
  with check (customer_matches(customer_id));
grant select, insert on former_versions to mailscout_app;

create function keep_former_version() returns trigger language plpgsql as $$
begin
  insert into former_versions
  select * from jsonb_populate_record(null::former_versions,
    jsonb_build_object('customer_id', old.id) || to_jsonb(old) || jsonb_build_object('until_at',
      case when tg_op = 'DELETE' then 'infinity' else clock_timestamp() end))
  on conflict do nothing;
  return null;
end
$$;

create trigger edited after update of name, target, mail_system_id on monitors for each row
  when (old.name <> new.name or old.target <> new.target
    or old.mail_system_id is distinct from new.mail_system_id)
  execute function keep_former_version();
create trigger renamed after update of name on customers for each row when (old.name <> new.name)
  execute function keep_former_version();
create trigger renamed after update of name on contacts for each row when (old.name <> new.name)
  execute function keep_former_version();
create trigger renamed after update of name on mail_systems for each row when (old.name <> new.name)
  execute function keep_former_version();
create trigger deleted after delete on contacts for each row execute function keep_former_version();
create trigger deleted after delete on mail_systems for each row execute function keep_former_version();

-- The audit log has the new values of each earlier edit, so the old ones are in the entries before it.
with entries as (
  select customer_id, right(object, 36)::uuid as id, id as entry, at, action, detail from audit_log l
  where customer_id is not null and (action in ('contact.delete', 'mail_system.delete')
      or action ~ '^(monitor|contact|mail_system|customer)\.(create|change)$'
        and detail ?| '{name, target, mail_system_id}')
    and not exists (select from erasures e where e.id = l.customer_id)
    and not exists (select from erasures e where e.id::text = right(object, 36))
), edits as (
  -- The newest earlier value of each field. A frame that only grows takes linear time.
  select *,
    (max(array[place, (detail -> 'name')::text]) filter (where detail ? 'name') over earlier)[2]::jsonb
      as old_name,
    (max(array[place, (detail -> 'target')::text]) filter (where detail ? 'target') over earlier)[2]::jsonb
      as old_target,
    (max(array[place, (detail -> 'mail_system_id')::text]) filter (where detail ? 'mail_system_id')
      over earlier)[2]::jsonb as old_system
  from entries, lateral (select entry::text collate "C") as sortable (place)
  window earlier as (partition by id order by entry rows between unbounded preceding and 1 preceding)
), versions as (
  select e.entry, e.customer_id, e.id,
    case when action like '%.delete' then 'infinity' else at end as until_at,
    coalesce(old_name #>> '{}', m.name, detail ->> 'name') as name,
    m.kind, coalesce(old_target, m.target) as target,
    -- The log does not say which monitors a deleted mail system had.
    (select y.id from mail_systems y
      where y.customer_id = e.customer_id and y.id::text = old_system #>> '{}') as mail_system_id
  from edits e left join monitors m on m.customer_id = e.customer_id and m.id = e.id
  where action like '%.delete' or old_name <> detail -> 'name' or old_target <> detail -> 'target'
    or action = 'monitor.change' and coalesce(old_system, 'null') <> detail -> 'mail_system_id'
)
insert into former_versions
select distinct on (id, until_at) customer_id, id, until_at, name, kind, target, mail_system_id,
  case when target is not null then lower(concat_ws(' ', name,
    coalesce(target ->> 'address', target ->> 'domain'), target ->> 'host', target #>> '{mailbox,host}',
    target #>> '{submission,host}', id)) end
from versions where name is not null order by id, until_at, entry;

-- Two more steps of an erasure. They come last, because the steps that rename monitors and the customer add
-- versions. So the order of the others stays, and unfinished erasures can go on.
do $do$
begin
  execute replace(pg_get_functiondef('erasure_steps'::regproc), $$
  ) as steps ($$, $new$,
    (100, 'customer', 'former_versions', 'id, until_at', own, 'true', 'delete'),
    (101, 'contact', 'former_versions', 'until_at', own || ' and id = $1', 'true', $$name = '[erased]'$$)
  ) as steps ($new$);
end
$do$;
