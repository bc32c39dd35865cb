-- The cached bootstrap file of RFC 9224.
create table rdap_bootstrap (
  url text primary key,
  -- The base URLs by domain suffix. Null until the file has been read.
  services jsonb,
  due_at timestamptz not null
);

-- Paces the requests to each registry and registrar, for all coordinators.
create table rdap_servers (
  origin text primary key,
  free_at timestamptz not null default now(),
  last_turn uuid
);

-- One row for each registered domain, however many customers depend on it.
create table registrations (
  name text primary key,
  -- The customer that needed it first, and in whose turn it is looked up.
  turn uuid not null,
  due_at timestamptz not null default now(),
  is_requested boolean not null default false,
  -- The next request of a look-up that is under way (core/registrations/look-up.ts).
  step jsonb,
  origin text references rdap_servers,
  -- core/registrations/registration.ts. `state` follows from `answer`, for lists and metrics.
  answer jsonb,
  failure jsonb,
  state text not null default 'unknown',
  checked_at timestamptz,
  check ((step is null) = (origin is null))
);
create index registrations_due on registrations (due_at) where origin is null;
create index registrations_waiting on registrations (origin) where origin is not null;
create index registrations_by_state on registrations (state);

create table domain_registrations (
  customer_id uuid not null,
  domain_id uuid not null,
  name text not null references registrations on delete cascade,
  is_own boolean not null,
  primary key (domain_id, name),
  foreign key (customer_id, domain_id) references domains (customer_id, id) on delete cascade
);
create index domain_registrations_by_name on domain_registrations (name);

-- Whether `domain_registrations` is up to date with its name and MX records.
alter table domains add column has_registrations boolean not null default false;
create index domains_without_registrations on domains (customer_id) where not has_registrations;

grant select, insert, update, delete on rdap_bootstrap, rdap_servers, registrations, domain_registrations
  to mailscout_app;
alter table domain_registrations enable row level security;
alter table domain_registrations force row level security;
create policy customer on domain_registrations using (customer_matches(customer_id));
