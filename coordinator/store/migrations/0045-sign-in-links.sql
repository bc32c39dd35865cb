-- Single-use links that sign a browser in. As with sessions, only a hash of the token is stored.
create table sign_in_links (
  token_hash text primary key,
  expires_at timestamptz not null
);
grant select, insert, delete on sign_in_links to mailscout_app;
