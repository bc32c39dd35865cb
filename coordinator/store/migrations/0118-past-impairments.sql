-- A result can arrive after its probe's fault has ended, and must be read with the state during its test.
alter table probes add column past_impairments jsonb not null default '[]';
