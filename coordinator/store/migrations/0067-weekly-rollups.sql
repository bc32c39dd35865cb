-- Roll-ups of seven days. Earlier weeks get none and are read by the day, so no stored row is read or changed.
alter table rollups drop constraint rollups_period_check,
  add constraint rollups_period_check check (period in ('hour', 'day', 'week')) not valid;
