-- `suspension_notice` is the operator's message to the customer.
alter table customers add column suspended_at timestamptz, add column suspension_notice text;

alter table customer_actions drop constraint customer_actions_action_check,
  add constraint customer_actions_action_check
    check (action in ('pause', 'resume', 'delete', 'suspend', 'unsuspend'));
