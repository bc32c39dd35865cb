-- A retired probe keeps its name for the record, but no longer holds it against a new one.
alter table probes drop constraint probes_name_key;
create unique index probes_by_name on probes (name) where retired_at is null;
