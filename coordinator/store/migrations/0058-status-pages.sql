-- Public status pages, and what people write on them.
create table status_pages (
  customer_id uuid not null references customers,
  id uuid not null,
  title text not null,
  published boolean not null,
  -- The page is at its slug or, without one, at its token. The token is not hashed: the dashboard shows it.
  slug text constraint status_pages_slug unique,
  token text not null unique,
  host text constraint status_pages_host unique,
  -- [{ monitor_id, name }] in the order of the page. Deleted monitors are left out when it is read.
  monitors jsonb not null,
  created_at timestamptz not null default now(),
  primary key (customer_id, id)
);
create index status_pages_by_id on status_pages (id);

create table status_updates (
  customer_id uuid not null,
  id uuid not null,
  status_page_id uuid not null,
  -- It is about an incident, or belongs to the notice with this title.
  incident_id uuid,
  title text,
  state text not null,
  text text not null,
  created_at timestamptz not null default clock_timestamp(),
  primary key (customer_id, id),
  foreign key (customer_id, status_page_id) references status_pages on delete cascade,
  check ((incident_id is null) <> (title is null))
);
create index status_updates_by_id on status_updates (id);
create index status_updates_by_page on status_updates (customer_id, status_page_id, id);

grant select, insert, update, delete on status_pages, status_updates to mailscout_app;
alter table status_pages enable row level security;
alter table status_pages force row level security;
create policy customer on status_pages using (customer_matches(customer_id));
alter table status_updates enable row level security;
alter table status_updates force row level security;
create policy customer on status_updates using (customer_matches(customer_id));

-- The rest of a deleted customer's setup is removed later, in steps. What is public must go at once.
create function remove_status_pages() returns trigger language plpgsql as $$
declare
  page_id uuid;
begin
  for page_id in delete from status_pages where customer_id = new.id returning id loop
    perform pg_notify('status_page', json_build_object('id', page_id)::text);
  end loop;
  return null;
end $$;
create trigger remove_status_pages after update of deleted_at on customers
  for each row when (new.deleted_at is not null) execute function remove_status_pages();
