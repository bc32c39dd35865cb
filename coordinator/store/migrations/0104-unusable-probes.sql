-- The monitors that lack a quorum because a connected probe has no usable results.
create index monitor_states_unusable on monitor_states (customer_id, monitor_id) where state ? 'unusable';
