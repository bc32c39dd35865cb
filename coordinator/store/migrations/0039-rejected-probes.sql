alter table probes
  -- Mail systems whose newest test from this probe was rejected because of the sender.
  add column rejected_by int not null default 0,
  -- `contradicted` and `rejected_by` by customer: {"contradicted": {"<customer>": 2}, "rejected_by": {…}}.
  add column counts_by_customer jsonb not null default '{}';
