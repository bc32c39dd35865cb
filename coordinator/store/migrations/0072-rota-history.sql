-- What lets an edit leave the running turn and the past alone (core/on-call/edit.ts).
alter table schedules
  add column first_turn int not null default 0,
  add column kept_turns jsonb not null default '[]',
  add column history jsonb not null default '{"rotations": [], "overrides": []}';
