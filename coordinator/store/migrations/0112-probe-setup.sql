-- The latest request of each kind that the operator has made of a probe, with its response.
create table probe_requests (
  id uuid primary key,
  probe_id uuid not null references probes (id) on delete cascade,
  kind text not null,
  params jsonb not null,
  created_at timestamptz not null default now(),
  answer_by timestamptz not null,
  result jsonb,
  error text,
  unique (probe_id, kind)
);
grant select, insert, update, delete on probe_requests to mailscout_app;

alter table probes
  -- The address from which its latest session came. Behind NAT, the probe itself does not know it.
  add column link_address text,
  -- Replaced tokens enroll nothing. They only show which probe a refused attempt was meant for.
  add column replaced_enrolment_hashes text[] not null default '{}',
  add column enrolment_refusal jsonb;

-- Return domains that were named when responders were already installed. Those responders do not know them.
create table late_return_domains (
  domain text primary key,
  named_at timestamptz not null default now()
);
grant select, insert, update, delete on late_return_domains to mailscout_app;
