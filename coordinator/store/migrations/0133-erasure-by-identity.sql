-- Erasure follows IDs (docs/internals/erasure.md), so a record that names somebody stores whom it means.
alter table incident_events add column by_id uuid, add column staff_id uuid, add column to_ids jsonb;
alter table escalations add column acknowledged_by_id uuid;
alter table findings add column muted_by_id uuid, add column acknowledged_by_id uuid;
alter table drills add column started_by_id uuid, add column ended_by_id uuid, add column contact_ids jsonb;
alter table customer_actions add column actor_id uuid;
alter table audit_log add column about_ids uuid[];
alter table import_rows add column about_ids uuid[];
alter table pages add column operator_contact_id uuid;
alter table sms_tests add column contact_id uuid;

update sms_tests t set contact_id = (l.detail ->> 'contact_id')::uuid from audit_log l
where l.action = 'sms_test.send' and l.object = 'sms_test ' || t.id and l.detail ? 'contact_id';

drop function erase_history, erasure_terms, erasure_steps, erasable_terms, mentions_any, erased_json,
  erased_name, erased_text;

alter table erasures drop column names, drop column words, drop column rare_words, drop column spared_ids,
  -- Whether it includes somebody who has acted for other customers too.
  add column is_staff boolean not null default false,
  -- These are kept only until the end. erasure_steps explains them.
  add column codelike jsonb, add column own_keys jsonb, add column old_names text,
  add column kept_records int not null default 0;
alter table erasures rename column key_ids to ids;
update erasures set step = 0, last_key = null where erased_at is null;

-- Every text goes. Codes, IDs, times, figures and the structure stay. `codelike` has, as its keys, the
-- names that look like codes.
create function erased_json(original jsonb, codelike jsonb, field text default '') returns jsonb
  language plpgsql immutable as $$
declare
  value text;
begin
  case jsonb_typeof(original)
    when 'object' then
      return (select coalesce(jsonb_object_agg(
          -- Only a key that is an address is data.
          case when key ~ '[@+.]' then '[erased]' else key end, erased_json(member, codelike, key)), '{}')
        from jsonb_each(original) as members (key, member));
    when 'array' then
      return (select coalesce(jsonb_agg(erased_json(item, codelike, field) order by place), '[]')
        from jsonb_array_elements(original) with ordinality as items (item, place));
    when 'string' then
      value := original #>> '{}';
    else
      return original;
  end case;
  if field ~ '(^|_)(type|kind|code|state|status|outcome|stage|channel|regions?|scope|action|tls|zone)$'
    or field = 'gateway'
    or value ~ '^([0-9a-f-]{36}|\d{4}-\d\d-\d\d(T[0-9:.+Z-]+)?|\d\.\d+\.\d+|)$'
    or field in ('by', 'to', 'recipient') and value in ('operator', 'resolved', 'resolved_by_hand',
      'monitor_deleted', 'monitor_paused', 'target_changed', 'root_key_replaced') then
    return original;
  end if;
  return case
    when field !~ '(^|_)(names?|by|to|owner|contact|customer|actor|user|folder|host|domain|address|mx)$'
      and value ~ '^[a-z][a-z0-9_]*$' and not codelike ? value then original
    when value ~ '^\S+@\S+$' then '"erased@erased.invalid"'
    when field ~ '(^|_)(host|domain|mx)$' then '"erased.invalid"'
    else '"[erased]"' end;
end
$$;

-- Erases those objects of an API response that are the subject or belong to it.
create function erased_response(original jsonb, ids text[], codelike jsonb) returns jsonb
  language plpgsql immutable as $$
begin
  case jsonb_typeof(original)
    when 'array' then
      return (select coalesce(jsonb_agg(erased_response(item, ids, codelike) order by place), '[]')
        from jsonb_array_elements(original) with ordinality as items (item, place));
    when 'object' then
      if array[original ->> 'id', original ->> 'customer_id', original #>> '{customer,id}'] && ids then
        return erased_json(erased_response(original, '{}', codelike), codelike);
      end if;
      return (select coalesce(jsonb_object_agg(key, case
          -- Within an erased object, the keys of labels are data too.
          when ids = '{}' and key in ('labels', 'customer_labels') then '{}'
          when key = 'contact_name' and original ->> 'contact_id' = any(ids) then '"[erased]"'
          else erased_response(member, ids, codelike) end), '{}')
        from jsonb_each(original) as members (key, member));
    else
      return original;
  end case;
end
$$;

-- Whether a fault, or a message about one, has no other subject than one of these.
create function is_about(facts jsonb, ids uuid[]) returns boolean language sql immutable as $$
  select coalesce(facts -> 'about_ids' ?| ids::text[], false)
    or array[facts ->> 'customer_id', facts ->> 'contact_id'] && ids::text[]
$$;

-- Whether one of these has a part in a message (core/access/mentions.ts).
create function is_mentioned(facts jsonb, ids uuid[]) returns boolean language sql immutable as $$
  select coalesce(facts ->> 'by_id' = any(ids::text[]), false)
    or facts ? 'mentions' and jsonb_path_query_array(facts, '$.mentions[*].of[*]') ?| ids::text[]
$$;

-- The names of those whom a step alerted. Two contacts with the same name have one entry.
create function erased_recipients(names jsonb, to_ids jsonb, contact text) returns jsonb
  language sql immutable as $$
  select jsonb_agg(case when name = to_ids -> contact
      and not exists (select from jsonb_each(to_ids - contact) where value = name)
    then '"[erased]"' else name end order by place)
  from jsonb_array_elements(names) with ordinality as listed (name, place)
$$;

-- Whether no other contact of a drill has this address.
create function is_only_of(contact_ids jsonb, contact uuid, address text) returns boolean
  language sql immutable as $$
  select contact_ids -> contact::text ? address
    and not jsonb_path_query_array(contact_ids - contact::text, '$.*[*]') ? address
$$;

create function without_addresses(progress jsonb, addresses text[]) returns jsonb
  language plpgsql immutable as $$
declare
  path text[];
begin
  foreach path slice 1 in array '{{asked, null}, {series, asked}, {series, alerted}}'::text[] loop
    path := array_remove(path, null);
    if progress #> path ?| addresses then
      progress := jsonb_set(progress, path, (progress #> path) - addresses);
    end if;
  end loop;
  return progress;
end
$$;

-- A host name, and the domains that it is in.
create function domains_of(host text) returns text[] language sql immutable as $$
  select array(select array_to_string(labels[first:], '.')
    from string_to_array(lower(host), '.') labels, generate_series(1, cardinality(labels) - 1) first)
$$;

-- The work, in order. `scope` and `key` must fit an index: a batch is a range of keys. `change` is what
-- follows SET, or one of `delete`, `count` (as kept) and `return` (to the coordinator). The parameters are:
--   $1  the id                      $2  its owner
--   $3  codelike, for erased_json   $4  own_keys: the domains or addresses that nobody else has
--   $5  ids: its own, and those of its removed users and keys, its methods and the drills on its monitors
--   $6  last_key                    $7  since when records have links
--   $8  old_names: a pattern, which only counts what is kept
-- `person` is a contact, and also a customer with a user who used to be one of the staff.
-- A migration that changes the order must restart the unfinished erasures at step 0.
create function erasure_steps(subject_kind text, is_staff boolean)
  returns table (place bigint, relation text, key text, scope text, filter text, change text)
  language sql immutable as $steps$
  with parts (own, acted, is_done, no_address, no_text, no_test, addresses) as (values (
    'customer_id = $2',
    case when is_staff then 'true' else 'customer_id = $2' end,
    $$state not in ('pending', 'sending')$$,
    $$last_error = case when last_error is not null then '[erased]' end,
      last_failure = case when last_failure is not null then '[erased]' end,
      provider_id = null, receipts = erased_json(receipts, $3), receipt_due_at = null,
      state = case when state in ('pending', 'sending') then 'cancelled' else state end$$,
    $$text = '[erased]', facts = erased_json(facts - 'mentions' - 'by_id', $3)$$,
    $$address = '[erased]', attempts = erased_json(attempts, $3), response = null, token_hash = null,
      receipt = erased_json(receipt, $3)$$,
    'array(select jsonb_object_keys($4))'
  ))
  select row_number() over (order by number), relation, key, scope, filter, change
  from parts, lateral (values
    -- Other owners' messages lose the subject's part, or their whole text if they are about nothing else.
    (1, null, 'pages', 'id', 'true', 'customer_id is distinct from $1 and is_mentioned(facts, $5)', 'return'),
    (2, null, 'pages', 'id', 'true',
      is_done || $$ and merged_into is null and (is_about(facts, $5) or drill_id = any($5)
        or kind = 'warning_cleared' and exists (
          select from findings f where f.id = t.finding_id and is_about(f.facts, $5))
        or about_id = $1 and customer_id is distinct from $1
          and coalesce(facts -> 'mentions' = '[]', not facts ? 'summary', true)
          and not exists (select from pages m where m.merged_into = t.id and m.about_id <> $1)
          and not exists (select from incidents i where i.id = any(t.listed) and i.customer_id <> $1))$$,
      no_text),
    -- The rows that log a message for its other subjects have a copy of its text.
    (3, null, 'pages', 'id', 'true',
      $$merged_into is not null and text <> '[erased]'
        and exists (select from pages p where p.id = t.merged_into and p.text = '[erased]')$$,
      $$text = '[erased]'$$),
    (4, null, 'findings', 'id', 'true', 'closed_at is not null and is_about(facts, $5)',
      'facts = erased_json(facts, $3)'),

    -- A customer's own rows lose every text, so nothing depends on knowing what a server once said.
    (10, 'customer', 'alert_reviews', 'owner_id', 'true', 'owner_id = $2', 'delete'),
    (11, 'customer', 'phone_links', 'page_id', own, 'true', 'delete'),
    (12, 'customer', 'gathered_warnings', 'finding_id', 'true', '$2 in (customer_id, about_id)', 'delete'),
    (13, 'customer', 'escalations', 'subject_id', 'true', 'owner_id = $2',
      $$progress = erased_json(progress, $3), is_live = false,
        acknowledged_by = case when acknowledged_by is not null then '[erased]' end$$),
    -- Alerts about the whole installation are only filed under one of its incidents.
    (14, 'customer', 'pages', 'id', own, $$kind not in ('fleet', 'fleet_over', 'blind', 'blind_resolved')$$,
      $$address = case when recipient = 'operator' then address else '[erased]' end, $$
        || no_text || ', ' || no_address),
    (15, 'customer', 'incidents', 'id', own, 'true',
      $$acknowledged_by = case when acknowledged_by is not null then '[erased]' end,
        cause = erased_json(cause, $3), vantages = erased_json(vantages, $3),
        quorum = erased_json(quorum, $3), server = null, server_name = null, domain = null$$),
    (16, 'customer', 'incident_events', 'incident_id, id', own, 'true',
      'detail = erased_json(detail, $3), to_ids = null'),
    (17, 'customer', 'drills', 'id', own, 'true',
      $$name = '[erased]', names = '{"[erased]": "[erased]"}', contact_ids = null, started_by = '[erased]',
        ended_by = case when ended_by is not null then '[erased]' end$$),
    (18, 'customer', 'drills', 'id', 'id = any($5)', 'true', $$name = '[erased]'$$),
    (19, 'customer', 'sms_tests', 'id', 'true', own, no_test),
    (20, 'customer', 'assignments', 'id', own, 'true', 'delete'),
    (21, 'customer', 'full_results', 'id', own, $$detail <> '{}'$$, 'detail = erased_json(detail, $3)'),
    (22, 'customer', 'compact_results', 'vantage, started_at',
      -- One vantage at a time, because only then does the index give the order.
      format('vantage = (select vantage %1$s) and started_at > (select since %1$s)', $$from result_shapes s,
          lateral (select case when vantage::text = $6[1] then $6[2] else '-infinity' end::timestamptz)
            b (since)
        where customer_id = $2 and vantage >= coalesce($6[1]::int8, -9223372036854775808)
          and (select max(started_at) from compact_results c where c.vantage = s.vantage) > since
        order by vantage limit 1$$),
      $$customer_id = $2 and (words_change <> '' or own_detail <> '')$$,
      $$words_change = '', own_detail = ''$$),
    (23, 'customer', 'result_shapes', 'vantage, id', own, 'true',
      'detail = erased_json(detail, $3), words = null, digest = gen_random_uuid()'),
    (24, 'customer', 'rollups', 'monitor_id, period, start_at', own,
      'slowest <> erased_json(slowest, $3)', 'slowest = erased_json(slowest, $3)'),
    (25, 'customer', 'missing_messages', 'test_id', own, 'mx is not null', 'mx = null'),
    (26, 'customer', 'maintenance_windows', 'id', own, 'true', $$name = '[erased]'$$),
    (27, 'customer', 'report_mails', 'month', own, 'true', 'response = null'),
    (28, 'customer', 'failed_attempts', 'monitor_id', own, 'true', 'delete'),
    (29, 'customer', 'findings', 'id', own, 'true', 'delete'),
    (30, 'customer', 'jobs', 'id', own, 'true', 'delete'),
    (31, 'customer', 'route_tests', 'id', own, 'true', 'delete'),
    (32, 'customer', 'routes', 'monitor_id', own, 'true', 'delete'),
    (33, 'customer', 'secrets', 'id', own, 'true', 'delete'),
    (34, 'customer', 'early_tests', 'monitor_id', own, 'true', 'delete'),
    (35, 'customer', 'forward_refusals', 'monitor_id', 'true', own, 'delete'),
    (36, 'customer', 'loss_states', 'monitor_id', 'true', own, 'delete'),
    (37, 'customer', 'silent_monitors', 'monitor_id', 'true', own, 'delete'),
    (38, 'customer', 'step_retries', 'monitor_id', 'true', own, 'delete'),
    (39, 'customer', 'probe_failures', 'probe_id, monitor_id', 'true', own, 'delete'),
    (40, 'customer', 'domain_monitors', 'monitor_id', 'true', own, 'delete'),
    (41, 'customer', 'domains', 'id', own, 'true', 'delete'),
    (42, 'customer', 'destination_states', 'id', 'true', own, 'delete'),
    (43, 'customer', 'monitors', 'id', own, 'true',
      $$name = '[erased]', target = erased_json(target, $3), external_id = null, labels = '{}',
        pause = null$$),
    (44, 'customer', 'audit_log', 'id', 'true',
      own || $$ or customer_id is null and action = 'discovery.start' and $4 ? (detail ->> 'subject')$$,
      $$detail = '{}', actor = case when api_key_id is null and actor like 'contact %' then '[erased]'
        else actor end$$),

    -- What belongs to nobody and is stored under a domain. It is looked up or learned again when needed.
    (50, 'customer', 'discoveries', 'id', 'true',
      own || $$ or customer_id is null and $4 ? subject
        and created_at < (select deleted_at from customers where id = $1)
        and not exists (select from import_rows where discovery_id = t.id and state = 'discovering')$$,
      'delete'),
    (51, 'customer', 'registrations', 'name', 'true',
      '$4 ? name and not exists (select from domain_registrations d where d.name = t.name)', 'delete'),
    (52, 'customer', 'probe_proofs', 'probe_id, domain', 'true',
      $$not control and $4 -> domain = 'true'$$, 'delete'),
    (53, 'customer', 'probe_greetings', 'probe_id, port, domain', 'true',
      $$$4 -> domain = 'true'$$, 'delete'),
    (54, 'customer', 'control_trips', 'probe_id, id', 'true', '$4 ?| beside',
      $$beside = array(select case when $4 ? one then '[erased]' else one end from unnest(beside) one)$$),
    (55, 'customer', 'address_names', 'address', 'true',
      $$exists (select from unnest(domains_of(name)) domain where $4 -> domain = 'true')$$, 'delete'),
    (56, 'customer', 'probe_requests', 'id', 'true',
      $$kind = 'doctor' and exists (
        select from jsonb_path_query(params, '$.servers[*].*') server where $4 ? (server #>> '{}'))$$,
      'delete'),

    -- A person shares its rows with the living, so only the fields with its ID go.
    (59, 'contact', 'phone_links', 'page_id', own,
      'exists (select from pages p where p.id = t.page_id and p.contact_id = $1)', 'delete'),
    -- The answer to an SMS reply is filed under a colleague if the two share another number.
    (60, 'contact', 'pages', 'id', own,
      $$contact_id = $1 or case when kind <> 'reply_answer' then recipient = any($5::text[])
        else ($4 ? address or recipient = any($5::text[]))
          and not exists (select from contact_methods m where m.customer_id = $2 and m.address = t.address)
        end$$,
      $$address = '[erased]', $$ || no_address),
    -- A contact may also have got the alerts about Mailscout itself. A warning is open only if the operator
    -- still uses the address.
    (61, 'contact', 'destination_states', 'id', 'true',
      $$customer_id is null and address in (select address from pages where operator_contact_id = $1)
        and not exists (select from findings f where f.destination_id = t.id and f.closed_at is null)$$,
      'delete'),
    (62, 'contact', 'pages', 'id', 'true', 'operator_contact_id = $1 and ' || is_done,
      $$address = '[erased]', $$ || no_address),
    (63, 'contact', 'incident_events', 'incident_id, id', own,
      $$exists (select from pages p where p.id = (t.detail ->> 'page_id')::uuid
        and (p.contact_id = $1 or p.recipient = any($5::text[])))$$,
      'detail = erased_json(detail, $3)'),
    (64, 'contact', 'incident_events', 'incident_id, id', own, 'to_ids ? $1::text',
      $$detail = jsonb_set(detail, '{to}', erased_recipients(detail -> 'to', to_ids, $1::text)),
        to_ids = to_ids - $1::text$$),
    -- Earlier releases linked only the escalation to whoever acknowledged.
    (65, 'person', 'incident_events', 'customer_id, incident_id, id', acted,
      $$by_id = any($5) or type = 'acknowledged' and at < $7 and exists (
        select from escalations e where e.subject_id = t.incident_id and e.owner_id = t.customer_id
          and e.acknowledged_contact_id = $1 and e.acknowledged_by = t.detail ->> 'by'
          and e.acknowledged_by <> 'operator')$$,
      $$detail = detail || '{"by": "[erased]"}'$$),
    (66, 'person', 'incident_events', 'customer_id, incident_id, id', acted, 'staff_id = any($5)',
      $$detail = detail || '{"staff_actor": "[erased]"}'$$),
    (67, 'person', 'incidents', 'id', acted,
      $$acknowledged_by <> 'operator' and exists (
        select from escalations e where e.subject_id = t.id and e.owner_id = t.customer_id
          and coalesce(e.acknowledged_by_id, e.acknowledged_contact_id) = any($5))$$,
      $$acknowledged_by = '[erased]'$$),
    (68, 'person', 'escalations', 'subject_id', 'true',
      $$acknowledged_by <> 'operator' and coalesce(acknowledged_by_id, acknowledged_contact_id) = any($5)$$,
      $$acknowledged_by = '[erased]'$$),
    (69, 'contact', 'escalations', 'subject_id', 'true',
      'owner_id = $2 and progress <> without_addresses(progress, ' || addresses || ')',
      'progress = without_addresses(progress, ' || addresses || ')'),
    (70, 'person', 'drills', 'id', 'true', '$5 && array[started_by_id, ended_by_id]',
      $$started_by = case when started_by_id = any($5) then '[erased]' else started_by end,
        ended_by = case when ended_by_id = any($5) then '[erased]' else ended_by end$$),
    (71, 'contact', 'idempotency_keys', 'api_key_id, key', 'true',
      $$response -> 'messages' <> '[]' and response ->> 'id' in (
        select id::text from drills where customer_id = $2 and contact_ids ? $1::text)$$,
      $$response = jsonb_set(response, '{messages}', (
        select jsonb_agg(case when is_only_of(d.contact_ids, $1, item ->> 'address')
          or $4 ? (item ->> 'address') then erased_json(item, $3) else item end order by n)
        from drills d, jsonb_array_elements(response -> 'messages') with ordinality as items (item, n)
        where d.customer_id = $2 and d.id = (response ->> 'id')::uuid))$$),
    (72, 'contact', 'drills', 'id', own, 'contact_ids ? $1::text',
      $$contact_ids = contact_ids - $1::text, names = (
        select coalesce(jsonb_object_agg(key, value), '{}') || '{"[erased]": "[erased]"}'
        from jsonb_each(names) where not is_only_of(contact_ids, $1, key))$$),
    (73, 'contact', 'sms_tests', 'id', 'true', 'contact_id = $1', no_test),
    (74, 'contact', 'gathered_warnings', 'finding_id', 'true', 'contact_method_id = any($5)', 'delete'),
    (75, 'contact', 'destination_states', 'id', 'true', own || ' and $4 ? address', 'delete'),
    (76, 'person', 'findings', 'id', acted, 'muted_by is not null and muted_by_id = any($5)',
      $$muted_by = '[erased]'$$),
    (77, 'person', 'findings', 'id', acted, 'acknowledged_by is not null and acknowledged_by_id = any($5)',
      $$acknowledged_by = '[erased]'$$),
    (78, 'person', 'monitors', 'id', acted,
      $$array[pause ->> 'by_id', pause ->> 'staff_id'] && $5::text[]$$,
      $$pause = pause || jsonb_build_object(
        case when pause ? 'staff_id' then 'staff_actor' else 'by' end, '[erased]')$$),
    (79, 'contact', 'onboarding_records', 'list, external_id', own,
      $$list = 'contacts' and exists (select from audit_log l where l.action like 'contact.%'
          and l.object = 'contact ' || $1 and l.detail ->> 'external_id' = t.external_id)
        and not exists (select from contacts c where c.customer_id = $2 and c.external_id = t.external_id)$$,
      'delete'),

    (80, null, 'audit_log', 'id', 'true',
      $$api_key_id = any($5) or about_ids && $5 or right(object, 36) = any($5::text[])
        or action = 'sms_test.send' and detail ->> 'contact_id' = $1::text$$,
      $$actor = case when api_key_id = any($5) then '[erased]'
          when api_key_id is null and about_ids && $5
            then regexp_replace(actor, '^contact .* by ', 'contact [erased] by ')
          else actor end,
        detail = case when about_ids && $5 or right(object, 36) = any($5::text[])
          or action = 'sms_test.send' and detail ->> 'contact_id' = $1::text then '{}' else detail end$$),
    (81, null, 'import_rows', 'import_id, number', 'true', '$1 = any(about_ids)',
      $$request = null, outcome = erased_json(outcome, $3),
        customer = case when $1 = $2 then '[erased]' else customer end,
        subject = case when $1 = $2 then '[erased]' else subject end$$),
    (82, null, 'imports', 'id', 'true', $$actor ->> 'key_id' = any($5::text[])$$,
      $$actor = actor || '{"name": "[erased]"}'$$),
    -- The row stays, or a repeated request would create the same again.
    (83, null, 'idempotency_keys', 'api_key_id, key', 'true', 'api_key_id = any($5)',
      $$response = erased_json(erased_response(response, '{}', $3), $3), key = gen_random_uuid()$$),
    (84, null, 'idempotency_keys', 'api_key_id, key', 'true',
      'response <> erased_response(response, $5::text[], $3)',
      'response = erased_response(response, $5::text[], $3)'),
    (85, 'contact', 'idempotency_keys', 'api_key_id, key', 'true',
      $$exists (select from sms_tests s where s.contact_id = $1 and s.id::text = t.response ->> 'id')$$,
      'response = erased_json(response, $3)'),
    (86, 'customer', 'idempotency_keys', 'api_key_id, key', 'true',
      $$response -> 'rows' <> '[]'
        and response ->> 'id' in (select import_id::text from import_rows where $1 = any(about_ids))$$,
      $$response = jsonb_set(response, '{rows}', (
        select jsonb_agg(case when $1 = any(r.about_ids) then erased_json(item, $3) else item end order by n)
        from jsonb_array_elements(response -> 'rows') with ordinality as items (item, n)
        left join import_rows r
          on r.import_id = (response ->> 'id')::uuid and r.number = (item ->> 'number')::int))$$),
    (87, null, 'sessions', 'token_hash', 'true', 'api_key_id = any($5)', 'delete'),
    (88, null, 'api_keys', 'id', 'id = any($5)', 'true',
      $$name = '[erased]', person_name = null,
        subject = case when subject is not null then 'erased ' || id end$$),

    -- Nothing says whose name an earlier release has written here, so it stays.
    (90, 'customer', 'pages', 'id', 'true',
      $$created_at < $7 and merged_into is null and text <> '[erased]'
        and (customer_id is null or customer_id = '00000000-0000-7000-8000-000000000005')
        and (text ~ $8 or about_id = $1
          or exists (select from pages m where m.merged_into = t.id and m.about_id = $1))$$,
      'count'),
    (91, 'contact', 'pages', 'id', 'true',
      $$created_at < $7 and merged_into is null and (recipient = 'operator' or $$ || acted || $$)
        and concat(text, ' ', case when contact_id is null then address end) ~ $8$$,
      'count'),
    (92, 'contact', 'incident_events', 'customer_id, incident_id, id', acted,
      $$at < $7 and concat_ws(' ', detail -> 'by', detail -> 'staff_actor', detail -> 'to') ~ $8$$, 'count'),
    (93, 'contact', 'drills', 'id', 'true',
      acted || $$ and started_at < $7 and concat_ws(' ', started_by, ended_by, names) ~ $8$$, 'count'),
    (94, null, 'findings', 'id', 'true',
      $$opened_at < $7 and customer_id in ($2, '00000000-0000-7000-8000-000000000005')
        and concat_ws(' ', muted_by, acknowledged_by, facts -> 'name', facts -> 'customer_name') ~ $8$$,
      'count'),
    (95, null, 'audit_log', 'id', 'true',
      $$at < $7 and (customer_id is null or customer_id = $2) and (
        api_key_id is null and actor ~ $8 or action ~ '^(finding|test_message)\.' and detail::text ~ $8)$$,
      'count'),
    (96, null, 'import_rows', 'import_id, number', 'true',
      $$state = 'imported' and about_ids is null and concat(customer, ' ', request) ~ $8$$, 'count'),

    (99, 'customer', 'customers', 'id', 'id = $2', 'true',
      $$name = 'Erased customer ' || right(id::text, 6), labels = '{}', suspension_notice = null$$)
  ) as steps (number, kind, relation, key, scope, filter, change)
  where kind is null or kind = subject_kind or kind = 'person' and (subject_kind = 'contact' or is_staff)
$steps$;

-- Its own ID, and those of what goes with it.
create function erasure_ids(e erasures) returns uuid[] language sql stable as $$
  with links as (
    select distinct on (object) right(object, 36)::uuid as key_id, detail ->> 'contact_id' as contact
    from audit_log
    where e.kind = 'contact' and action in ('person.create', 'person.change') and detail ? 'contact_id'
    order by object, id desc
  ), keys as (
    select id, subject from api_keys
    where revoked_at is not null
      and (customer_id = e.id or id in (select key_id from links where contact = e.id::text))
  )
  select array(
    select unnest(e.id || e.ids)
    union select id from keys
    -- Each change of role at the identity provider has made a new key.
    union select id from api_keys
      where e.kind = 'contact' and revoked_at is not null and subject in (select subject from keys)
    union select contact_method_id from pages where contact_id = e.id and contact_method_id is not null
    union select d.id from drills d join monitors m on m.customer_id = e.id and m.id = d.monitor_id
      where d.customer_id <> e.id)
$$;

-- Every name and address that the customer or contact has had.
create function erasure_values(e erasures) returns table (field text, value text, is_own boolean)
  language sql stable as $$
  with documents (document, is_own) as (
    select detail, right(object, 36) = any(e.ids::text[]) from audit_log
    where action ~ '^(customer|contact|monitor|mail_system|person|api_key|reporter)\.'
      and (customer_id = e.id or right(object, 36) = any(e.ids::text[]))
    union all select jsonb_build_object('name', name, 'target', target), false from monitors
      where customer_id = e.id
    union all select jsonb_build_object('name', name), true from customers where id = e.id
    union all select jsonb_build_object('name', name), true from api_keys where id = any(e.ids)
    union all select distinct jsonb_build_object('address', address), true from pages where contact_id = e.id
  )
  select distinct field, found #>> '{}', is_own
  from documents, unnest(array['name', 'address', 'host', 'domain']) field,
    jsonb_path_query(document, ('strict $.**.' || field)::jsonpath, silent => true) found
  where jsonb_typeof(found) = 'string' and found not in ('""', '"[erased]"')
$$;

-- Notes what the steps need, while the rows that it comes from are still whole.
create function prepare_erasure(e erasures) returns erasures language plpgsql as $$
declare
  is_id_a_name boolean;
begin
  with had as materialized (select * from erasure_values(e)),
  hosts as (
    select distinct lower(regexp_replace(value, '.*@', '')) as host from had
    where e.kind = 'customer' and field <> 'name'
  ), others (key) as (
    select unnest(domains_of(regexp_replace(host, '.*@', '')))
    from monitors, unnest(array[target ->> 'address', target ->> 'host', target ->> 'domain']) host
    where e.kind = 'customer' and customer_id <> e.id and deleted_at is null
    union select address from contact_methods where e.kind = 'contact' and customer_id = e.customer_id
    union select jsonb_path_query(detail, '$.methods[*].address') #>> '{}' from audit_log
      where e.kind = 'contact' and customer_id = e.customer_id and action like 'contact.%'
        and object <> 'contact ' || e.id
  ), keys (key, is_exact) as (
    -- A registration is stored under a domain that the host is in.
    select domain, bool_or(domain = host) from hosts, unnest(domains_of(host)) domain group by domain
    union all select distinct value, true from had where e.kind = 'contact' and field = 'address'
  )
  select
    (select coalesce(jsonb_object_agg(lower(value), true), '{}') from had
      where value ~* '^[a-z][a-z0-9_]{4,}$'),
    (select coalesce(jsonb_object_agg(key, is_exact), '{}') from keys
      where not exists (select from others where others.key = keys.key)),
    (select '(?<![[:alnum:]])(' || string_agg(regexp_replace(value, '(\W)', '\\\1', 'g'), '|')
        || ')(?![[:alnum:]])'
      from had where is_own),
    -- The billing system still needs its ID, unless that is made of a name or domain.
    exists (select from customers c, had, regexp_replace(lower(value), '\W|_', '', 'g') known,
        regexp_replace(lower(c.external_id), '\W|_', '', 'g') given
      where c.id = e.id and given ~ '\D' and least(length(known), length(given)) > 3
        and (strpos(given, known) > 0 or strpos(known, given) > 0))
  into e.codelike, e.own_keys, e.old_names, is_id_a_name;
  if is_id_a_name then
    update customers set external_id = null where id = e.id;
  end if;
  e.is_staff := e.customer_id = '00000000-0000-7000-8000-000000000005'
    or exists (select from api_keys where id = any(e.ids) and customer_id is null)
    or exists (select from audit_log where customer_id = e.customer_id
      and action in ('person.limit', 'api_key.limit') and right(object, 36) = any(e.ids::text[]));
  return e;
end
$$;

-- Each of these would write the names again, or is an alert that must go out as it is.
create function erasure_must_wait(e erasures) returns boolean language sql stable as $$
  select exists (select from customer_actions where customer_id = e.id or actor_id = any(e.ids))
    or exists (select from monitors where customer_id = e.id and assign_at <= now())
    or exists (select from alert_reviews where customer_id = e.customer_id and due_at <= now())
    or exists (select from findings
      where closed_at is null and customer_id <> e.id and is_about(facts, e.ids))
    or exists (select from pages where state in ('pending', 'sending') and merged_into is null and case
      -- What still waits for the subject's own destinations is cancelled.
      when contact_id = e.id or customer_id = e.id and recipient <> 'operator'
        then state = 'sending' and claimed_until > now()
      else e.id in (about_id, operator_contact_id) and kind not in ('fleet', 'blind')
        or drill_id = any(e.ids) or is_about(facts, e.ids) or is_mentioned(facts, e.ids) end)
    -- The team is still to hear how the customer's incident has ended.
    or exists (select from escalations where is_live and owner_id <> e.id
      and (customer_id = e.id or subject_id = any(e.ids)))
    -- The end of an incident goes to the address that had its alert.
    or exists (select from pages p join escalations s on s.subject_id = coalesce(p.incident_id, p.drill_id)
      where p.contact_id = e.id and s.owner_id = e.customer_id and s.is_live
        and not exists (select from pages ended where ended.incident_id = p.incident_id
          and ended.contact_id = e.id and ended.kind in ('resolved', 'unconfirmed_resolved')))
    or exists (select from escalations s join incidents i on i.id = s.subject_id
      where s.is_live and i.resolved_at is null and s.acknowledged_by_id = any(e.ids))
$$;

-- Does one batch. Returns the messages from which the caller must remove the part of `ids`.
create function erase_history(erasure_id uuid, out ids uuid[], out message_ids uuid[], out is_done boolean)
  language plpgsql security definer set search_path to 'public', 'pg_temp' set lock_timeout to '2s'
  set enable_seqscan to off set enable_bitmapscan to off set jit to off as $$
declare
  team constant uuid := '00000000-0000-7000-8000-000000000005';
  linked_since constant timestamptz := (select applied_at from schema_migrations where version = 133);
  e erasures;
  work record;
  batch text;
  until_key text[];
  found_ids uuid[];
begin
  message_ids := '{}';
  is_done := false;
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
    e.ids := erasure_ids(e);
    if erasure_must_wait(e) then
      update erasures set due_at = now() + interval '5 seconds' where id = e.id;
      return;
    end if;
    e := prepare_erasure(e);
    update erasures set step = 1, due_at = now(), ids = e.ids, is_staff = e.is_staff, codelike = e.codelike,
      own_keys = e.own_keys, old_names = e.old_names
    where id = e.id;
    return;
  end if;

  ids := e.ids;
  select * into work from erasure_steps(e.kind, e.is_staff) where place = e.step;
  if not found then
    update erasures set erased_at = now(), due_at = null, ids = null, codelike = null, own_keys = null,
      old_names = null
    where id = e.id;
    is_done := true;
    return;
  end if;
  -- A large value is stored compressed, and would be unpacked again for every row.
  e.codelike := case when concat(work.filter, work.change) like '%$3%' then e.codelike || '{}' end;
  e.own_keys := case when concat(work.filter, work.change) like '%$4%' then e.own_keys || '{}' end;
  batch := work.scope || coalesce(' and (' || work.key || ') > ('
    || (select string_agg(quote_literal(part), ', ') from unnest(e.last_key) part) || ')', '');
  execute format('select array[%s::text] from (select %s from %I t where %s order by %2$s '
      'limit 500) batch order by %5$s desc limit 1', replace(work.key, ',', '::text,'), work.key,
      work.relation, batch, replace(work.key, ',', ' desc,'))
    into until_key using e.id, e.customer_id, e.codelike, e.own_keys, e.ids, e.last_key;
  if until_key is not null then
    batch := format('where %s and (%s) <= (%s) and (%s)', batch, work.key,
      (select string_agg(quote_literal(part), ', ') from unnest(until_key) part), work.filter);
    execute case work.change
        when 'return' then format('select array(select id from %I t %s)', work.relation, batch)
        when 'count' then format('select array(select null::uuid from %I t %s)', work.relation, batch)
        when 'delete' then format('with d as (delete from %I t %s) select null', work.relation, batch)
        else format('with u as (update %I t set %s %s) select null', work.relation, work.change, batch) end
      into found_ids
      using e.id, e.customer_id, e.codelike, e.own_keys, e.ids, e.last_key, linked_since, e.old_names;
  end if;
  if work.change = 'return' then
    message_ids := coalesce(found_ids, '{}');
  end if;
  update erasures set due_at = now(), last_key = until_key, step = step + (until_key is null)::int,
    kept_records = kept_records + case when work.change = 'count' then coalesce(cardinality(found_ids), 0)
      else 0 end
  where id = e.id;
end
$$;
revoke all on function erase_history, prepare_erasure from public;
grant execute on function erase_history to mailscout_app;
