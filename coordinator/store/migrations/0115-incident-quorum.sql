-- The votes that confirmed the outage. `vantages` cannot serve, because it follows the cause as that changes.
alter table incidents add column quorum jsonb;
