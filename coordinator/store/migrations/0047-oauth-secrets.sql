-- What gets access tokens for a login by OAuth. Unlike a password, it is never sent to a probe.
alter table secrets add column is_oauth boolean not null default false;
