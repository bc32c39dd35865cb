-- How far a test is that a person has asked for, as its probe last said.
alter table jobs add column progress jsonb;
