-- A deleted customer has no contract. Its row stays for the incidents and results that name it.
alter table customers
  add column deleted_at timestamptz,
  alter column service_level_id drop not null,
  add check ((deleted_at is null) = (service_level_id is not null));

-- Monitors that are up are listed customer by customer.
drop index monitors_by_name;
create index monitors_by_name on monitors (customer_id, name collate "C", id) where deleted_at is null;
create index customers_by_name on customers (name collate "C", id);
