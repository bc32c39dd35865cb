alter table monitors add column daily_budget int;
