-- The latest time that a coordinator has read. It shows that the clock was set back, even across a restart.
create table clock_mark (
  id boolean primary key default true check (id),
  seen_at timestamptz not null default now()
);
insert into clock_mark default values;
grant select, update on clock_mark to mailscout_app;
