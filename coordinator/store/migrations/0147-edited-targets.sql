-- The last change to anything in a monitor's target, such as its password: the first generation of
-- assignments that has it, and its time.
alter table monitors add column edit_generation int not null default 1, add column edited_at timestamptz;

-- For finding the monitors whose fixed host has left a domain's MX records.
create index monitors_by_host on monitors (customer_id, lower(target->>'host'))
  where target ? 'host' and deleted_at is null;
create index domain_changes_of_mx on domain_changes (customer_id, noticed_at) where kind = 'mx';
