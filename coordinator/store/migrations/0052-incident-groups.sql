alter table incidents
  -- What it has in common with other incidents (core/servers.ts).
  add column server text,
  -- The escalation by the operator's team, beside the customer's own (flow/team).
  add column has_team boolean not null default false,
  add column team_step int,
  add column team_round int not null default 0,
  add column team_due_at timestamptz,
  add column team_alerted_at timestamptz,
  add column team_acknowledged_at timestamptz,
  add column team_acknowledged_by text;
create index incidents_team_due on incidents (team_due_at) where team_due_at is not null;

alter table pages
  -- A notification to the team belongs to the team, so no query about a customer's notifications finds it.
  add column team_incident_id uuid,
  -- Notifications about one server can be sent as one summary (core/alerts/summary.ts).
  add column server text,
  add column is_held boolean not null default false,
  add column merged_into uuid;
create index pages_by_team_incident on pages (team_incident_id) where team_incident_id is not null;
create index pages_by_server on pages (customer_id, address, server, created_at) where server is not null;
create index pages_merged on pages (merged_into) where merged_into is not null;
