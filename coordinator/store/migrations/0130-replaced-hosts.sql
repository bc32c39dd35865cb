-- The return address that a probe had when its key was revoked, and since when. A new host enrolls with a
-- placeholder, which would otherwise make it a stranger to every responder.
alter table probes add column kept_address text, add column kept_address_since timestamptz;
