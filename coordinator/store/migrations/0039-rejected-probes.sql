alter table probes
  -- Mail systems whose newest test from this probe was rejected because of the sender.
  add column rejected_by int not null default 0,
  -- The operator is not told of that again before this time.
  add column rejection_alert_at timestamptz,
  -- `contradicted` and `rejected_by` by customer: {"contradicted": {"<customer>": 2}, "rejected_by": {…}}.
  add column counts_by_customer jsonb not null default '{}';
