-- Severe deliverability warnings can run through the steps of a policy (core/findings/escalate.ts).
alter table escalation_policies add column escalate_warnings boolean not null default false;

alter table findings
  add column escalation jsonb,
  add column acknowledged_at timestamptz,
  add column acknowledged_by text;
