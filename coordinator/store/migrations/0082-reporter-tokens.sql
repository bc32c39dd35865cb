-- A revoked reporter has no token and no report. Its row stays for as long as a warning names it.
alter table reporters add column token_hash text unique, add column revoked_at timestamptz;
