-- A report that was uploaded for a customer, or sent to its own address, stays with it when its domain is
-- assigned to another. That was not recorded for the older ones, so they stay too.
alter table aggregate_reports add column is_own boolean not null default true;

-- The share of a domain's own mail that passed DMARC, for the list of domains. A review sets it.
alter table report_domains add column pass_rate double precision;
update report_domains set review_at = coalesce(review_at, now());

-- Finds the customers that monitor a domain whose reports are not assigned.
create index domains_by_name on domains (reverse(name) collate "C");

-- Searching each summary takes most of the time of a list of 10,000 domains.
alter table domains
  add column is_bad boolean generated always as (summary @? '$.* ? (@ == "bad")') stored,
  add column is_suspected boolean generated always as (summary @? '$.* ? (@ == "suspected")') stored,
  add column advised jsonb
    generated always as (jsonb_path_query_array(summary, '$.keyvalue() ? (@.value == "advice").key')) stored;
alter table domain_monitors
  add column is_bad boolean generated always as (summary @? '$.* ? (@ == "bad")') stored,
  add column is_suspected boolean generated always as (summary @? '$.* ? (@ == "suspected")') stored,
  add column advised jsonb
    generated always as (jsonb_path_query_array(summary, '$.keyvalue() ? (@.value == "advice").key')) stored;
