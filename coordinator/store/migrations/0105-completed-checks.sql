-- Shows the other coordinators that the safety net's checks are completed, and not only claimed. Unlike a time,
-- a count is not affected by a step of the clock.
alter table fleet add column silence_checks bigint not null default 0;
