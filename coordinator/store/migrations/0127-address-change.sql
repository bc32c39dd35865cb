-- The Host header of the last session or report, which shows who still uses a former address.
alter table probes add column link_host text;
alter table reporters add column reported_host text;
