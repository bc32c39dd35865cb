alter table monitors
  add column follow_up boolean not null default false,
  -- Learned while `follow_up` is on (core/reply-history.ts).
  add column overdue_s int not null default 30;

alter table imports add column preset text not null default 'classic';
