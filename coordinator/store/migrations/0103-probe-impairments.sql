-- What keeps a probe from testing (core/fleet/impairments.ts), and the evidence that only coordinators have.
alter table probes
  add column impairments text[] not null default '{}',
  add column impairments_seen jsonb not null default '{}',
  add column recovered_at timestamptz,
  add column health_at timestamptz,
  add column clock_rejected boolean not null default false,
  add column displaced_at timestamptz,
  add column ran_twice_at timestamptz;
