-- Null if it was due when it was written.
alter table pages add column first_due_at timestamptz;

-- Unlike `last_error`, it stays after a later attempt has succeeded.
alter table pages add column last_failure text;

-- A changed number is a new method, so `contact_method_id` loses the contact.
alter table pages add column contact_id uuid;
update pages p set contact_id = m.contact_id from contact_methods m
  where m.customer_id = p.customer_id and m.id = p.contact_method_id and p.merged_into is null;
create index pages_by_contact on pages (contact_id, id) where contact_id is not null;
