-- A service may have no address, and must be found all the same.
alter table monitors
  drop column search_text,
  add column search_text text generated always as (
    lower(name || ' ' || coalesce(target->>'address', '') || ' ' || coalesce(target->>'host', '') || ' ' || id::text)
  ) stored;
analyze monitors;
