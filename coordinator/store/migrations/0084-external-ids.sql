-- `locked_fields`: what the operator set and the customer cannot change, as `external_id` or `labels.NAME`.
alter table monitors add column external_id text, add column labels jsonb not null default '{}',
  add column locked_fields text[] not null default '{}';
create unique index monitors_external_id on monitors (customer_id, external_id)
  where external_id is not null and deleted_at is null;
create index monitors_by_external_id on monitors (external_id)
  where external_id is not null and deleted_at is null;

alter table customers add column external_id text, add column labels jsonb not null default '{}';
create unique index customers_external_id on customers (external_id)
  where external_id is not null and deleted_at is null;

-- By these, onboarding tells what it created from what the customer added.
alter table contacts add column external_id text;
create unique index contacts_external_id on contacts (customer_id, external_id) where external_id is not null;
alter table escalation_policies add column external_id text;
create unique index escalation_policies_external_id on escalation_policies (customer_id, external_id)
  where external_id is not null;
alter table contact_methods add column is_onboarded boolean not null default false;
