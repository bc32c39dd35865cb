-- A removed destination whose secret is kept until it has been told how its open problems ended.
create table former_destinations (
  -- The operator's are filed under the team.
  customer_id uuid not null,
  id uuid not null,
  is_operators boolean not null,
  channel text not null,
  address text not null,
  primary key (customer_id, id),
  foreign key (customer_id, id) references secrets (customer_id, id) on delete cascade
);
alter table former_destinations enable row level security, force row level security;
create policy customer on former_destinations using (customer_matches(customer_id))
  with check (customer_matches(customer_id));
grant select, insert, update, delete on former_destinations to mailscout_app;

create or replace function erasure_must_wait(e erasures) returns boolean language sql stable as $$
  select exists (select from customer_actions where customer_id = e.id or actor_id = any(e.ids))
    or exists (select from monitors where customer_id = e.id and assign_at <= now())
    or exists (select from alert_reviews where customer_id = e.customer_id and due_at <= now())
    or exists (select from findings
      where closed_at is null and customer_id <> e.id and is_about(facts, e.ids))
    or exists (select from pages where state in ('pending', 'sending') and merged_into is null and case
      -- What still waits for the subject's own destinations is cancelled, once an end has had its chance.
      when contact_id = e.id or customer_id = e.id and recipient <> 'operator'
        then state = 'sending' and claimed_until > now()
          or kind in ('resolved', 'unconfirmed_resolved', 'warning_cleared')
            and created_at > now() - interval '2 minutes'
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

-- When the latest test SMS that arrived at a number was sent. A customer cannot read the operator's tests, but
-- they count for its contacts too. Another customer's do not, which would reveal that it has the number.
create function test_received_at(phone text) returns timestamptz language plpgsql as $$
declare
  reader constant text := coalesce(current_setting('app.customer', true), '');
  sent_at timestamptz;
begin
  perform set_config('app.customer', '*', true);
  select created_at into sent_at from sms_tests
  where address = phone and arrived and (customer_id is null or reader in ('*', customer_id::text))
  order by id desc limit 1;
  perform set_config('app.customer', reader, true);
  return sent_at;
end
$$;
