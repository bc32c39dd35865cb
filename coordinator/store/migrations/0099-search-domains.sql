-- The check of a domain has neither address nor host.
alter table monitors
  drop column search_text,
  add column search_text text generated always as (
    lower(name || ' ' || coalesce(target->>'address', target->>'domain', '') || ' ' ||
      coalesce(target->>'host', '') || ' ' || id::text)
  ) stored;
analyze monitors;
