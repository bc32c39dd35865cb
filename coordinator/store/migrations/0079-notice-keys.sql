-- One table for the notices that repeat after a quiet time (store/notifications/notice-keys.ts).

create table notice_keys (
  type text not null,
  subject_id uuid not null,
  quiet_until timestamptz not null,
  primary key (type, subject_id)
);
grant select, insert, update, delete on notice_keys to mailscout_app;

insert into notice_keys (type, subject_id, quiet_until)
select * from (
  select 'probe_rejected', id, rejection_alert_at as quiet_until from probes
  union all select 'relay_capped', id, relay_capped_at + interval '24 hours' from probes
  union all select 'probe_listed', id, alerted_at + interval '24 hours' from domains
  union all select 'sms_exceeded', id, sms_exceeded_at + interval '24 hours' from customers) reported
where quiet_until > now();

comment on column probes.rejection_alert_at is 'Unused: see notice_keys';
comment on column domains.alerted_at is 'Unused: see notice_keys';
comment on column customers.sms_exceeded_at is 'Unused: see notice_keys';
