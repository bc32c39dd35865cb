-- Outages that are already over keep the start that their incidents and status pages have shown.
alter table incidents add column shown_from_failure boolean not null default true;
alter table incidents alter column shown_from_failure set default false;
update incidents set shown_from_failure = false where resolved_at is null;
