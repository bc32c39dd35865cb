-- The sheets of an uploaded workbook that were not read.
alter table imports add column ignored_sheets jsonb not null default '[]';
