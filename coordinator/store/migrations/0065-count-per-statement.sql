-- Each update of a counter leaves a row version that the next one in the same transaction must pass, so counting
-- row by row made adding many monitors quadratic.
create function count_new_monitors() returns trigger language plpgsql as $$
begin
  insert into monitor_counts as c
  select customer_id, count(*) from added where deleted_at is null group by 1 order by 1
  on conflict (customer_id) do update set monitors = c.monitors + excluded.monitors;
  return null;
end
$$;
drop trigger counted on monitors;
create trigger counted after insert on monitors referencing new table as added
  for each statement execute function count_new_monitors();
