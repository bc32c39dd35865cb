-- By which channels the contacts of a policy's first step get warnings.
alter table escalation_policies add column warnings text not null default 'free_channels'
  check (warnings in ('free_channels', 'all_channels', 'none'));
