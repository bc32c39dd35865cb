-- What the last onboarding request asked for, so that the next can tell the customer's changes from its own.
create table onboarding_records (
  customer_id uuid not null references customers,
  list text not null,
  external_id text not null,
  record jsonb not null,
  primary key (customer_id, list, external_id)
);

grant select, insert, update, delete on onboarding_records to mailscout_app;
alter table onboarding_records enable row level security;
alter table onboarding_records force row level security;
create policy customer on onboarding_records using (customer_matches(customer_id));
