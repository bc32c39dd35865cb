alter table fleet
  -- The only customer whose alerts the mass-outage hold delays. Null: everybody's.
  add column held_customer_id uuid,
  -- Whether the whole mass outage ended within its hold. Null until somebody has needed to know.
  add column has_passed boolean;
