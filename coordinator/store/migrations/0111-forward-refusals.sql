-- Each monitor's newest refused forward, to compare with those of other customers until its next test is over.
create table forward_refusals (
  customer_id uuid not null,
  monitor_id uuid primary key,
  likeness text not null,
  response text not null,
  -- The server that forwarded it, as far as that is known.
  sender text not null,
  until_at timestamptz not null,
  foreign key (customer_id, monitor_id) references monitors on delete cascade
);

grant select, insert, update, delete on forward_refusals to mailscout_app;
alter table forward_refusals enable row level security;
alter table forward_refusals force row level security;
create policy customer on forward_refusals using (customer_matches(customer_id));
