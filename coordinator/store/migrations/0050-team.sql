-- A policy of the operator's team (core/team.ts) can serve any monitor. `team_id` never changes: it makes the
-- foreign key refuse the policies of customers.
alter table monitors
  add column team_id uuid not null default '00000000-0000-7000-8000-000000000005',
  add column team_policy_id uuid,
  add foreign key (team_id, team_policy_id) references escalation_policies;
create index monitors_by_team_policy on monitors (team_policy_id) where team_policy_id is not null;

alter table service_levels
  add column team_id uuid not null default '00000000-0000-7000-8000-000000000005',
  add column team_policy_id uuid,
  add foreign key (team_id, team_policy_id) references escalation_policies;
