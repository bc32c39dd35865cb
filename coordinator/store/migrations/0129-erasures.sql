-- Erasing a deleted customer or contact from the history (docs/internals/erasure.md). The application can
-- only ask for it. What is erased, and how far that has got, is written by erase_history alone.
create table erasures (
  -- Of the customer or contact.
  id uuid primary key,
  customer_id uuid not null references customers (id),
  kind text not null check (kind in ('customer', 'contact')),
  requested_at timestamptz not null default now(),
  due_at timestamptz default now(),
  erased_at timestamptz,
  -- The place in erasure_steps, and the key of the last row that was looked at.
  step int not null default 0,
  last_key text[],
  -- What to look for, kept only until the end. `names` count as whole values, `words` also within the
  -- owner's texts, and `rare_words` within anybody's.
  names text[],
  words text[],
  rare_words text[],
  -- The revoked keys and removed people that go with it.
  key_ids uuid[],
  -- For a contact of the team: the customers that know somebody else by that name.
  spared_ids uuid[],
  check ((kind = 'customer') = (id = customer_id))
);
create index erasures_due on erasures (due_at) where due_at is not null;
alter table erasures enable row level security, force row level security;
create policy customer on erasures using (customer_matches(customer_id));
grant select, insert (id, customer_id, kind), update (due_at) on erasures to mailscout_app;

create index audit_log_deletions on audit_log (id) where action in ('customer.delete', 'contact.delete');
create index audit_log_of_contacts on audit_log (object) where action like 'contact.%';

create function erased_text(original text, words text[]) returns text language plpgsql immutable as $$
declare
  lowered constant text := lower(original);
  digits constant text := regexp_replace(original, '\D', '', 'g');
  gap constant text := '[ ()./-]{0,2}';
  word text;
  pattern text;
begin
  foreach word in array words loop
    if word like '+%' and word ~ '^\+\d{8,}$' then
      continue when strpos(digits, substr(word, 5)) = 0;
      -- With or without the country code, which has up to three digits.
      pattern := format('(?<![[:alnum:]+])(?:\+|\(?00?)?(?:(?:(?:%2$s%1$s)?%3$s%1$s)?%4$s%1$s)?%5$s',
        gap, substr(word, 2, 1), substr(word, 3, 1), substr(word, 4, 1),
        array_to_string(string_to_array(substr(word, 5), null), gap));
    else
      continue when strpos(lowered, lower(word)) = 0;
      pattern := '(?<![[:alnum:]])' || regexp_replace(word, '([][\\^$.|?*+(){}])', '\\\1', 'g');
    end if;
    original := regexp_replace(original, pattern || '(?![[:alnum:]])', '[erased]', 'gi');
  end loop;
  return original;
end
$$;

create function erased_name(original text, names text[], words text[]) returns text
  language sql immutable as $$
  select case
    when lower(original) = any(names) then '[erased]'
    when lower(substring(original from '^contact (.*) by ')) = any(names)
      then regexp_replace(original, '^contact .* by ', 'contact [erased] by ')
    else erased_text(original, words) end
$$;

-- With null for `words`, every text goes. Codes, IDs, times, figures and the structure always stay.
create function erased_json(original jsonb, names text[], words text[], field text default '') returns jsonb
  language plpgsql immutable as $$
declare
  value text;
  is_name boolean;
begin
  -- Most documents have none of the words, and need not be taken apart.
  if field = '' and words is not null then
    value := lower(original::text);
    words := array(select word from unnest(words) word
      where word like '+%' and strpos(regexp_replace(value, '\D', '', 'g'), substr(word, 5)) > 0
        or strpos(value, lower(trim('"' from to_jsonb(word)::text))) > 0);
    names := array(select name from unnest(names) name
      where strpos(value, trim('"' from to_jsonb(name)::text)) > 0);
    if words = '{}' and names = '{}' then
      return original;
    end if;
  end if;
  case jsonb_typeof(original)
    when 'object' then
      return (select coalesce(jsonb_object_agg(
          -- Only a key that is an address is data.
          case when key !~ '[@+.]' then key when words is null then '[erased]'
            else erased_text(key, words) end,
          erased_json(member, names, words, key)), '{}')
        from jsonb_each(original) as members (key, member));
    when 'array' then
      return (select coalesce(jsonb_agg(erased_json(item, names, words, field) order by place), '[]')
        from jsonb_array_elements(original) with ordinality as items (item, place));
    when 'string' then
      value := original #>> '{}';
    else
      return original;
  end case;
  if field ~ '(^|_)(type|kind|code|state|status|outcome|stage|channel|regions?|scope|action|tls|zone)$'
    or value ~ '^([0-9a-f-]{36}|\d{4}-\d\d-\d\d(T[0-9:.+Z-]+)?|\d\.\d+\.\d+|)$'
    or field in ('by', 'to', 'recipient') and value in ('operator', 'resolved', 'resolved_by_hand',
      'monitor_deleted', 'monitor_paused', 'target_changed', 'root_key_replaced') then
    return original;
  end if;
  is_name := field ~ '(^|_)(names?|by|to|owner|contact|customer|actor|user|folder|host|domain|address|mx)$';
  if words is null then
    return case
      when not is_name and value ~ '^[a-z][a-z0-9_]*$' and (length(value) < 5 or value <> all(names))
        then original
      when value ~ '^\S+@\S+$' then '"erased@erased.invalid"'
      when field ~ '(^|_)(host|domain|mx)$' then '"erased.invalid"'
      else '"[erased]"' end;
  end if;
  return to_jsonb(case
    when not is_name then erased_text(value, words)
    -- Elsewhere a person's name may also be that of a monitor or a folder.
    when field ~ '(^|_)(names|by|to|owner|contact|actor|address)$|^(name|contact_name|person_name)$'
      then erased_name(value, names, words)
    else erased_text(value, words) end);
end
$$;

create function mentions_any(document jsonb, names text[], words text[]) returns boolean
  language sql immutable as $$
  select coalesce(erased_json(document, names, words) <> document, false)
$$;

-- Those of `terms` that nothing living has, at this owner or with null anywhere. `within_text` also leaves
-- out those that could be an ordinary word, or a part of a living name. Longest first.
create function erasable_terms(terms text[], owner uuid, within_text boolean) returns text[]
  language sql stable as $$
  with living (value) as materialized (
    select lower(name) from contacts where owner is null or customer_id = owner
    union select lower(address) from contact_methods where owner is null or customer_id = owner
    union select lower(name) from api_keys where revoked_at is null and (owner is null or customer_id = owner)
    union select lower(email) from accounts where owner is null or customer_id = owner
    union select lower(unnest(name || report_recipients)) from customers
      where deleted_at is null and within_text and (owner is null or id = owner)
    union select lower(unnest(array[name, split_part(target ->> 'address', '@', 2)]
        || string_to_array(substr(search_text, length(name) + 2), ' ')))
      from monitors where deleted_at is null and within_text and (owner is null or customer_id = owner)
    union select lower(unnest(array[name, region, return_address])) from probes where within_text
  ), unused as (
    select term, row_number() over (order by length(term)) as place from unnest(terms) term
    where not exists (select from living where value = lower(term))
  )
  select coalesce(array_agg(term order by place desc), '{}') from unused
  where not within_text or length(term) > 4
    and term !~* ('^(e-?mail|admin|administrator|alerts?|contact|customer|default|inbox|mailbox|mailscout|'
      'monitor|office|on.?call|operator|outgoing|postmaster|probe|scout|server|support|website)$')
    -- Comparing every pair would take too long for thousands of domains.
    and (place > 100 or not exists (select from living where strpos(value, lower(term)) > 0
      and erased_text(value, array[term]) <> value))
$$;

-- The work, in order. `scope` and `key` must fit an index: a batch is a range of keys. `change` is what
-- follows SET, or null to delete. The parameters are: $1 the id, $2 its owner, $3 names, $4 words,
-- $5 rare words, $6 key_ids, $7 spared_ids, $8 last_key.
-- A migration that changes the order must restart the unfinished erasures at step 1.
create function erasure_steps(subject_kind text, is_team boolean)
  returns table (place bigint, relation text, key text, scope text, filter text, change text)
  language sql immutable as $steps$
  with parts (own, owners, unspared, is_ours, is_named) as (values (
    'customer_id = $2',
    case when is_team then 'true' else 'customer_id = $2' end,
    'customer_id <> all($7) and ',
    $$(coalesce(customer_id, '00000000-0000-7000-8000-000000000005')
      = '00000000-0000-7000-8000-000000000005')$$,
    $$(strpos(t::text, $1::text) > 0 or mentions_any(to_jsonb(t), '{}', $5))$$
  ))
  select row_number() over (order by number), relation, key, scope, filter, change
  from parts, lateral (values
    -- A customer's own rows lose every text, so nothing depends on knowing what a server once said.
    (0, 'customer', 'alert_reviews', 'owner_id', 'true', own, null),
    (1, 'customer', 'phone_links', 'page_id', own, 'true', null),
    (2, 'customer', 'gathered_warnings', 'finding_id', 'true', '$2 in (customer_id, about_id)', null),
    (3, 'customer', 'escalations', 'subject_id', 'true', own,
      $$progress = erased_json(progress, $3, null), is_live = false,
        acknowledged_by = case when owner_id <> $2 then acknowledged_by
          when acknowledged_by is not null then '[erased]' end$$),
    -- Messages to the operator that stand for one of its incidents, before those rows lose their trace.
    (4, 'customer', 'pages', 'id', 'true',
      $$customer_id is distinct from $2 and (recipient = 'operator' or $$ || is_ours || $$) and (about_id = $2
        or exists (select from pages m where m.merged_into = t.id and m.about_id = $2)
        or exists (select from incidents i where i.customer_id = $2 and i.id = any(t.listed))
        or strpos(facts::text, $1::text) > 0
        or mentions_any(jsonb_build_array(text, facts), '{}', $5))$$,
      $$text = case when state in ('pending', 'sending') then erased_text(text, $4) else '[erased]' end,
        facts = erased_json(facts, $3, case when state in ('pending', 'sending') then $4 end),
        last_error = erased_text(last_error, $5), receipts = erased_json(receipts, '{}', $5)$$),
    (5, 'customer', 'pages', 'id', own, 'true',
      $$address = case when recipient = 'operator' then address else '[erased]' end, text = '[erased]',
        facts = erased_json(facts, $3, null),
        last_error = case when last_error is not null then '[erased]' end,
        provider_id = null, receipts = erased_json(receipts, $3, null), receipt_due_at = null,
        state = case when state in ('pending', 'sending') then 'cancelled' else state end$$),
    (6, 'customer', 'incidents', 'id', own, 'true',
      $$acknowledged_by = case when acknowledged_by is not null then '[erased]' end,
        cause = erased_json(cause, $3, null), vantages = erased_json(vantages, $3, null),
        quorum = erased_json(quorum, $3, null), server = null, server_name = null, domain = null$$),
    (7, 'customer', 'incident_events', 'incident_id, id', own, 'true',
      'detail = erased_json(detail, $3, null)'),
    (8, 'customer', 'drills', 'id', own, 'true',
      $$name = '[erased]', names = '{"[erased]": "[erased]"}', started_by = '[erased]',
        ended_by = case when ended_by is not null then '[erased]' end$$),
    (9, 'customer', 'sms_tests', 'id', 'true', own,
      $$address = '[erased]', attempts = erased_json(attempts, $3, null), response = null, token_hash = null,
        receipt = erased_json(receipt, $3, null)$$),
    (10, 'customer', 'assignments', 'id', own, 'true', null),
    (11, 'customer', 'full_results', 'id', own, $$detail <> '{}'$$, 'detail = erased_json(detail, $3, null)'),
    (12, 'customer', 'compact_results', 'vantage, started_at',
      -- One vantage at a time, because only then does the index give the order.
      format('vantage = (select vantage %1$s) and started_at > (select since %1$s)', $$from result_shapes s,
          lateral (select case when vantage::text = $8[1] then $8[2] else '-infinity' end::timestamptz)
            b (since)
        where customer_id = $2 and vantage >= coalesce($8[1]::int8, -9223372036854775808)
          and (select max(started_at) from compact_results c where c.vantage = s.vantage) > since
        order by vantage limit 1$$),
      $$customer_id = $2 and (words_change <> '' or own_detail <> '')$$,
      $$words_change = '', own_detail = ''$$),
    (13, 'customer', 'result_shapes', 'vantage, id', own, 'true',
      'detail = erased_json(detail, $3, null), words = null, digest = gen_random_uuid()'),
    (14, 'customer', 'rollups', 'monitor_id, period, start_at', own,
      'slowest <> erased_json(slowest, $3, null)', 'slowest = erased_json(slowest, $3, null)'),
    (15, 'customer', 'missing_messages', 'test_id', own, 'mx is not null', 'mx = null'),
    (16, 'customer', 'maintenance_windows', 'id', own, 'true', $$name = '[erased]'$$),
    (17, 'customer', 'report_mails', 'month', own, 'true', 'response = null'),
    (18, 'customer', 'failed_attempts', 'monitor_id', own, 'true', null),
    (19, 'customer', 'findings', 'id', own, 'true', null),
    (20, 'customer', 'jobs', 'id', own, 'true', null),
    (21, 'customer', 'route_tests', 'id', own, 'true', null),
    (22, 'customer', 'routes', 'monitor_id', own, 'true', null),
    (23, 'customer', 'secrets', 'id', own, 'true', null),
    (24, 'customer', 'forward_refusals', 'monitor_id', 'true', own, null),
    (25, 'customer', 'loss_states', 'monitor_id', 'true', own, null),
    (26, 'customer', 'silent_monitors', 'monitor_id', 'true', own, null),
    (27, 'customer', 'step_retries', 'monitor_id', 'true', own, null),
    (28, 'customer', 'probe_failures', 'probe_id, monitor_id', 'true', own, null),
    (29, 'customer', 'domain_monitors', 'monitor_id', 'true', own, null),
    (30, 'customer', 'domains', 'id', own, 'true', null),
    (31, 'customer', 'destination_states', 'id', 'true', own, null),
    (32, 'customer', 'monitors', 'id', own, 'true',
      $$name = '[erased]', target = erased_json(target, $3, null), external_id = null, labels = '{}',
        pause = null$$),
    (33, 'customer', 'audit_log', 'id', 'true', own,
      $$detail = '{}', actor = case when api_key_id = any($6) or actor like 'contact %' then '[erased]'
        else erased_text(actor, $5) end$$),
    -- What belongs to nobody, and is looked up or learned again when it is needed.
    (34, 'customer', 'discoveries', 'id', 'true', own || ' or customer_id is null and ' || is_named, null),
    (35, 'customer', 'registrations', 'name', 'true',
      $$not exists (select from domain_registrations d where d.name = t.name)
        and exists (select from unnest($4) word
          where right('.' || word, length(t.name) + 1) = '.' || t.name)$$,
      null),
    (36, 'customer', 'probe_proofs', 'probe_id, domain', 'true', 'not control and ' || is_named, null),
    (37, 'customer', 'probe_greetings', 'probe_id, port, domain', 'true', is_named, null),
    (38, 'customer', 'control_trips', 'probe_id, id', 'true', $$beside <> '{}' and $$ || is_named,
      'beside = array(select erased_text(one, $5) from unnest(beside) one)'),
    (39, 'customer', 'late_return_domains', 'domain', 'true', is_named, null),
    (40, 'customer', 'address_names', 'address', 'true', is_named, null),
    (41, 'customer', 'reported_tests', 'test_id', 'true', is_named, null),
    (42, 'customer', 'skipped_messages', 'uid', 'true', is_named,
      'sender = erased_text(sender, $5), reason = erased_text(reason, $5)'),
    (43, 'customer', 'reporters', 'id', 'true', 'customer_id is null and ' || is_named,
      $$name = erased_text(name, $5), state = erased_json(state, '{}', $5)$$),
    (44, 'customer', 'server_windows', 'id', 'true', 'ends_at < now() and ' || is_named,
      $$name = erased_text(name, $5), labels = erased_json(labels, '{}', $5),
        server = erased_text(server, $5), selector = erased_text(selector, $5)$$),

    -- A contact shares its rows with the living, so only its own values go.
    (50, 'contact', 'phone_links', 'page_id', own,
      'exists (select from pages p where p.id = t.page_id and p.contact_id = $1)', null),
    (51, 'contact', 'pages', 'id', own,
      $$contact_id = $1 or erased_name(address, $3, '{}') <> address and recipient <> 'operator'
        or exists (select from pages p where p.id = t.merged_into and p.contact_id = $1)$$,
      $$address = '[erased]', last_error = case when last_error is not null then '[erased]' end,
        provider_id = null, receipts = erased_json(receipts, $3, null), receipt_due_at = null,
        state = case when state in ('pending', 'sending') then 'cancelled' else state end$$),
    -- An SMS may have shortened the name, and then its whole text goes.
    (52, 'contact', 'pages', 'id', owners,
      unspared || $$(mentions_any(facts, $3, $4) or erased_text(text, $4) <> text)$$,
      $$facts = erased_json(facts, $3, $4), text = coalesce(
        nullif(erased_text(text, $4), text),
        nullif(regexp_replace(text, '(?<=by )' || regexp_replace(facts ->> 'by', '(\W)', '\\\1', 'g')
          || '(?![[:alnum:]])', '[erased]', 'g'), text),
        case when state in ('pending', 'sending') then text else '[erased]' end)$$),
    (53, 'contact', 'incidents', 'id', owners,
      unspared || $$acknowledged_by is not null and (erased_name(acknowledged_by, $3, $4) <> acknowledged_by
        or exists (select from escalations e
          where e.subject_id = t.id and e.owner_id = t.customer_id and acknowledged_contact_id = $1))$$,
      $$acknowledged_by = '[erased]'$$),
    (54, 'contact', 'incident_events', 'customer_id, incident_id, id', owners,
      unspared || 'mentions_any(detail, $3, $4)', 'detail = erased_json(detail, $3, $4)'),
    (55, 'contact', 'escalations', 'subject_id', 'true',
      'owner_id = $2 and (acknowledged_contact_id = $1 or mentions_any(to_jsonb(t), $3, $4))',
      $$progress = erased_json(progress, $3, $4), acknowledged_by = case
        when acknowledged_contact_id = $1 then '[erased]' else erased_name(acknowledged_by, $3, $4) end$$),
    (56, 'contact', 'drills', 'id', 'true', owners || ' and ' || unspared || 'true',
      $$names = (select coalesce(jsonb_object_agg(erased_name(key, $3, $4), erased_name(value, $3, $4)), '{}')
          from jsonb_each_text(names)),
        name = erased_text(name, $4), started_by = erased_name(started_by, $3, $4),
        ended_by = erased_name(ended_by, $3, $4)$$),
    (57, 'contact', 'sms_tests', 'id', 'true',
      $$(customer_id = $2 and erased_name(address, $3, $4) <> address)$$,
      $$address = '[erased]', attempts = erased_json(attempts, $3, null), response = null, token_hash = null,
        receipt = erased_json(receipt, $3, null)$$),
    (58, 'contact', 'gathered_warnings', 'finding_id', 'true',
      $$customer_id = $2 and erased_name(address, $3, $4) <> address$$, null),
    (59, 'contact', 'destination_states', 'id', 'true',
      $$customer_id = $2 and erased_name(address, $3, $4) <> address$$, null),
    (60, 'contact', 'findings', 'id', owners, unspared || 'mentions_any(to_jsonb(t), $3, $4)',
      $$facts = erased_json(facts, $3, $4), muted_by = erased_name(muted_by, $3, $4),
        acknowledged_by = erased_name(acknowledged_by, $3, $4)$$),
    (61, 'contact', 'monitors', 'id', owners, unspared || 'mentions_any(pause, $3, $4)',
      'pause = erased_json(pause, $3, $4)'),
    (62, 'contact', 'onboarding_records', 'list, external_id', own,
      $$list = 'contacts' and not exists (
        select from contacts c where c.customer_id = $2 and c.external_id = t.external_id)$$, null),
    (63, 'contact', 'audit_log', 'id', 'true',
      $$right(object, 36) = any(($1 || $6)::text[])$$, $$detail = '{}'$$),
    (64, 'contact', 'audit_log', 'id', 'true',
      $$api_key_id = any($6) or $$ || owners || $$ and (customer_id = any($7)) is not true
        and (mentions_any(detail, '{}', $4)
          or actor like 'contact %' and erased_name(actor, $3, $4) <> actor)$$,
      $$detail = erased_json(detail, '{}', $4), actor = case when api_key_id = any($6) then '[erased]'
        when actor like 'contact %' then erased_name(actor, $3, $4) else actor end$$),
    (65, 'contact', 'pages', 'id', 'true',
      $$(recipient = 'operator' or $$ || is_ours || $$) and state not in ('pending', 'sending')
        and mentions_any(jsonb_build_array(text, facts), '{}', $5)$$,
      $$text = '[erased]', facts = erased_json(facts, '{}', $5)$$),
    -- A contact may also have got the alerts about Mailscout itself.
    (66, 'contact', 'pages', 'id', 'true',
      $$recipient = 'operator' and state not in ('pending', 'sending') and address = any($5)$$,
      $$address = '[erased]', last_error = erased_text(last_error, $5),
        receipts = erased_json(receipts, '{}', $5)$$),

    -- The rows that log a summary for its other incidents have a copy of its text.
    (70, null, 'pages', 'id', 'true',
      $$exists (select from pages p
        where p.id = t.merged_into and p.text <> t.text and p.text like '%[erased]%')$$,
      'text = (select text from pages p where p.id = t.merged_into)'),
    (71, null, 'findings', 'id', 'true', is_ours || ' and mentions_any(to_jsonb(t), ''{}'', $5)',
      $$facts = erased_json(facts, '{}', $5),
        key = case when erased_text(key, $5) = key then key else id::text end$$),
    (72, null, 'audit_log', 'id', 'true', is_ours || $$ and mentions_any(detail, '{}', $5)$$,
      $$detail = erased_json(detail, '{}', $5)$$),
    (73, null, 'sms_tests', 'id', 'true', is_ours || ' and erased_text(address, $5) <> address',
      $$address = '[erased]', attempts = erased_json(attempts, $3, null), response = null, token_hash = null,
        receipt = erased_json(receipt, $3, null)$$),
    (74, null, 'gateway_states', 'fingerprint', 'true', is_named,
      'said = erased_text(said, $4), blocked_said = erased_text(blocked_said, $4)'),
    (75, null, 'failed_items', 'queue, item', 'true', 'queue <> ''erasures'' and ' || is_named, null),
    (76, null, 'import_rows', 'import_id, number', 'true', is_named, null),
    (77, null, 'imports', 'id', 'true', $$actor ->> 'key_id' = any($6::text[])$$,
      $$actor = actor || '{"name": "[erased]"}'$$),
    -- The row stays, or a repeated request would create the same again.
    (78, null, 'idempotency_keys', 'api_key_id, key', 'true', 'api_key_id = any($6) or ' || is_named,
      $$response = erased_json(response #- '{labels}' || case when response ? 'labels'
          then '{"labels": {}}' else '{}' end::jsonb, $3, null),
        key = case when erased_text(key, $4) = key then key else gen_random_uuid()::text end$$),
    (79, null, 'sessions', 'token_hash', 'true', 'api_key_id = any($6)', null),
    (80, null, 'api_keys', 'id', 'true', 'id = any($6)',
      $$name = '[erased]', person_name = null,
        subject = case when subject is not null then 'erased ' || id end$$),
    -- The billing system still needs its ID, unless that is made of a name.
    (81, 'customer', 'customers', 'id', 'id = $2', 'true',
      $$name = 'Erased customer ' || right(id::text, 6), labels = '{}', suspension_notice = null,
        external_id = case when not exists (
          select from unnest($3) one, regexp_replace(one, '\W|_', '', 'g') known,
            regexp_replace(lower(external_id), '\W|_', '', 'g') given
          where given ~ '\D' and least(length(known), length(given)) > 3
            and (strpos(given, known) > 0 or strpos(known, given) > 0)) then external_id end$$)
  ) as steps (number, kind, relation, key, scope, filter, change)
  where kind is null or kind = subject_kind
$steps$;

-- Every name, number and address that the customer or contact has had.
create function erasure_terms(erasure erasures) returns text[] language sql stable as $$
  with logged as (
    select action, detail from audit_log
    where customer_id = erasure.customer_id
      and (erasure.kind = 'customer' or object = 'contact ' || erasure.id)
      and action ~ '^(customer|contact|monitor|mail_system|person|api_key|reporter|discovery|sms_test)\.'
    union all
    select action, detail from audit_log
    where erasure.kind = 'contact' and action like 'person.%'
      and right(object, 36) = any(erasure.key_ids::text[])
  ), documents (document) as (
    select detail from logged
    union all select jsonb_build_object('name', name, 'target', target) from monitors
      where customer_id = erasure.id
    union all select jsonb_build_object('name', name) from customers where id = erasure.id
    union all select jsonb_build_object('name', name) from api_keys where id = any(erasure.key_ids)
    union all select distinct jsonb_build_object('address', address) from pages
      where customer_id = erasure.customer_id and recipient <> 'operator'
        and (erasure.kind = 'customer' or contact_id = erasure.id)
  ), found (term) as (
    select distinct value #>> '{}' from documents,
      unnest(array['name', 'address', 'email', 'host', 'domain', 'subject', 'report_recipients[*]']) field,
      jsonb_path_query(document, ('lax $.**.' || field)::jsonpath) value
    where jsonb_typeof(value) = 'string'
  )
  select coalesce(array_agg(term), '{}') from (
    select term from found
    union select substring(document #>> '{target,address}' from '@(.*)') from documents) terms
  where term not in ('', '[erased]')
$$;

-- Does one batch.
create function erase_history(erasure_id uuid) returns void
  language plpgsql security definer set search_path to 'public', 'pg_temp' set lock_timeout to '2s'
  set enable_seqscan to off set enable_bitmapscan to off set jit to off as $$
declare
  team constant uuid := '00000000-0000-7000-8000-000000000005';
  e erasures;
  work record;
  terms text[];
  batch text;
  until_key text[];
  size int;
begin
  if current_setting('app.customer', true) is distinct from '*' then
    raise 'only the coordinator itself erases history';
  end if;
  select * into e from erasures where id = erasure_id and erased_at is null for update;
  if not found then
    raise 'no erasure of % is requested', erasure_id;
  end if;
  if e.kind = 'customer' and (e.id = team
      or not exists (select from customers where id = e.id and deleted_at is not null))
    or e.kind = 'contact' and (exists (select from contacts where id = e.id)
      or not exists (select from audit_log where action like 'contact.%' and action = 'contact.delete'
        and object = 'contact ' || e.id and customer_id = e.customer_id)) then
    raise 'the % % is not deleted', e.kind, e.id;
  end if;

  if e.step = 0 then
    -- Each of these would write the names again, or needs the address for the end of an incident.
    if exists (select from customer_actions where customer_id = e.id)
      or exists (select from monitors where customer_id = e.id and assign_at <= now())
      or exists (select from alert_reviews where customer_id = e.customer_id and due_at <= now())
      or exists (select from pages where state = 'sending' and merged_into is null and claimed_until > now()
        and e.id in (customer_id, about_id, contact_id))
      or exists (select from pages p join escalations s on s.subject_id = p.incident_id
        where p.contact_id = e.id and s.owner_id = e.customer_id and s.is_live
          and not exists (select from pages ended where ended.incident_id = p.incident_id
            and ended.contact_id = e.id and ended.kind in ('resolved', 'unconfirmed_resolved'))) then
      update erasures set due_at = now() + interval '5 seconds' where id = e.id;
      return;
    end if;
    e.key_ids := array(select id from api_keys k where revoked_at is not null and (customer_id = e.id
      or e.kind = 'contact' and 'person ' || id in (select object from audit_log
        where action in ('person.create', 'person.change') and detail ->> 'contact_id' = e.id::text)));
    terms := erasure_terms(e);
    e.names := array(select lower(unnest(
      case when e.kind = 'customer' then terms else erasable_terms(terms, e.customer_id, false) end)));
    update erasures set step = 1, due_at = now(), key_ids = e.key_ids, names = e.names,
      words = erasable_terms(terms, e.customer_id, true), rare_words = erasable_terms(terms, null, true),
      spared_ids = array(select distinct customer_id from audit_log
        where e.customer_id = team and customer_id <> team and action ~ '^(contact|person|api_key)\.'
          and (lower(detail ->> 'name') = any(e.names)
            or mentions_any(detail -> 'methods', e.names, '{}')))
    where id = e.id;
    return;
  end if;

  select * into work from erasure_steps(e.kind, e.customer_id = team) where place = e.step;
  if not found then
    update erasures set erased_at = now(), due_at = null, names = null, words = null, rare_words = null,
      key_ids = null, spared_ids = null
    where id = e.id;
    return;
  end if;
  -- A row may be compared with every word.
  size := greatest(20, least(500, 500000 / (cardinality(e.names) + 1)));
  batch := work.scope || coalesce(' and (' || work.key || ') > ('
    || (select string_agg(quote_literal(part), ', ') from unnest(e.last_key) part) || ')', '');
  execute format('select array[%s::text] from (select %s from %I t where %s order by %2$s '
      'limit %5$s) batch order by %6$s desc limit 1', replace(work.key, ',', '::text,'), work.key,
      work.relation, batch, size, replace(work.key, ',', ' desc,'))
    into until_key
    using e.id, e.customer_id, e.names, e.words, e.rare_words, e.key_ids, e.spared_ids, e.last_key;
  if until_key is not null then
    execute format('%s where %s and (%s) <= (%s) and (%s)',
        case when work.change is null then format('delete from %I t', work.relation)
          else format('update %I t set %s', work.relation, work.change) end,
        batch, work.key, (select string_agg(quote_literal(part), ', ') from unnest(until_key) part),
        work.filter)
      using e.id, e.customer_id, e.names, e.words, e.rare_words, e.key_ids, e.spared_ids, e.last_key;
  end if;
  update erasures set due_at = now(), last_key = until_key, step = step + (until_key is null)::int
  where id = e.id;
end
$$;
revoke all on function erase_history from public;
grant execute on function erase_history to mailscout_app;
