-- The operator's maintenance across customers. It covers the monitors that have all `labels` and use `server`.
create table server_windows (
  id uuid primary key,
  name text not null,
  labels jsonb not null,
  server text,
  -- Those of `server` when the window was opened.
  addresses text[] not null,
  -- The labels and the server in one canonical text.
  selector text not null,
  starts_at timestamptz not null,
  ends_at timestamptz not null,
  monitors int not null default 0,
  customers int not null default 0,
  -- When its monitors are next selected. Null once it has ended and the customers' windows are closed.
  review_at timestamptz
);
create index server_windows_by_selector on server_windows (selector, id);
create index server_windows_to_review on server_windows (review_at) where review_at is not null;
grant select, insert, update, delete on server_windows to mailscout_app;

-- Each customer has a window of its own for it, with only its monitors.
alter table maintenance_windows add column server_window_id uuid references server_windows (id);
create index maintenance_windows_of_server on maintenance_windows (server_window_id)
  where server_window_id is not null and valid_until is null;
