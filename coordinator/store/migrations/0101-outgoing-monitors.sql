alter table monitors
  drop constraint monitors_kind_check,
  add constraint monitors_kind_check
    check (kind in ('roundtrip', 'smtp', 'imap', 'pop3', 'mailbox', 'forward', 'outgoing'));
