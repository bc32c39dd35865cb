# What belongs to the package. A probe from the pasted command has the same names, but its own program.
units='mailscout.service mailscout-coordinator.service mailscout-reference.service'
probe_paths=
if [ ! -e /opt/mailscout-probe/current ]; then
  units="$units mailscout-probe.service"
  probe_paths='/var/lib/mailscout/probe /etc/mailscout/probe.env'
fi
