-- A monitor's schedule used to begin when it was added, so those of one import were always tested together. They
-- are spread like new ones, and assigned again as after an edit. A hundred monitors overload no server.
update monitors
set epoch_at = epoch_at - abs(hashtext(coalesce(mail_system_id, id)::text) % 86400000) * interval '1 ms',
  generation = generation + 1, assign_at = now()
where deleted_at is null and (select count(*) from monitors where deleted_at is null) > 100;
