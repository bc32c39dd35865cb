-- All its locations send through a relay, so its time to alert includes the wait for greylisting.
alter table monitors add column relayed boolean not null default false;
