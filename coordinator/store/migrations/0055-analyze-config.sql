-- Only the owner of a table may analyze it. See `refreshStatistics` in store/config/statistics.ts.
create function analyze_config() returns void language plpgsql security definer set search_path = public, pg_temp as $$
begin
  analyze (skip_locked) customers, contacts, contact_methods, escalation_policies, monitors, monitor_states,
    secrets, domains, domain_monitors, route_surveys;
end
$$;
revoke all on function analyze_config from public;
grant execute on function analyze_config to mailscout_app;
