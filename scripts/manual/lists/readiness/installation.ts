import { dayMs, formatDuration } from '../../../../common/durations.ts'
import { evaluationBudgetS } from '../../../../coordinator/core/monitors/time-to-alert/detection-bound.ts'
import { freeBytesMin, horizonMs } from '../../../../coordinator/core/operations/disk-use.ts'
import type { ReadinessId } from '../../../../coordinator/core/operations/readiness/ids.ts'
import {
  failingMsMax,
  silentMsMax,
} from '../../../../coordinator/features/aggregate-reports/core/warnings/report-mailbox.ts'
import { sourceMsMax } from '../../../../coordinator/flow/operations/sources.ts'

export const aboutInstallation = {
  incomplete: `A check ended with an error, or gave no answer within ${formatDuration(sourceMsMax)}. The items
that depend on it are missing, so a problem may be hidden. The coordinator's log has the whole error.`,
  background_work: `Some [work keeps failing](../operation/monitoring.md#work-that-keeps-failing), and
Mailscout keeps trying it again. The item fails if alerts depend on that work. Fix the error that the item
quotes.`,
  evaluation_lag: `Results wait more than ${evaluationBudgetS} s for their evaluation, so alerts can be late.
After a large outage, Mailscout catches up by itself. Otherwise check the load of the coordinator and its
database, or [add a coordinator](../operation/sizing.md).`,
  settings: `A variable looks like one of [Mailscout's](settings.md) but is unknown, so it is ignored. The
item suggests the name that you probably meant. Rename or remove the variable, and restart Mailscout.`,
  public_url: `The public URL works only on this machine, so links in alerts fail and remote probes cannot
connect. Or it has no HTTPS, and is neither a private address nor a local name such as \`scout.lan\`.
[Add HTTPS](../operation/network.md#add-https). With a host name, the item shows when the certificate expires,
or [why there is none](../operation/network.md#if-there-is-no-certificate).`,
  root_key: `You have [replaced the root key](../operation/backups.md#replace-the-root-key), and a probe or a
responder does not use the new key yet. Give each named probe a new token. Then run the item's command on each
named mail server, because those round trips send no alerts until then.`,
  heartbeat: `If its host stops or loses the network, Mailscout cannot tell you. This is a warning
until an ntfy server on another host has confirmed the
[dead-host alert](../operation/monitoring.md#the-dead-host-alert), or you have
[set up a heartbeat](../operation/monitoring.md#set-up-a-heartbeat), or chosen to do without.`,
  passwords: `The encryption key must decrypt every stored password, or the monitors that log in are not
tested. Put the right key back into \`DATA_DIR/keys/secrets.key\`, or wherever your
[settings](settings.md#data-and-backups) keep it.`,
  backups: `The latest [daily backup](../operation/backups.md) must have succeeded. If it failed, check that
its folder is there and has space, and that Mailscout may write there. If the backups are on the same disk as
the data, the item suggests another place. It also says if they are switched off.`,
  read_replica: `The [read replica](settings.md#read-replica) fails or is too far behind, so the primary
serves charts and reports. Alerts still work. Check the standby and its replication.`,
  certificates: `A certificate that your
[offline root key](../operation/backups.md#keep-the-root-key-offline) has signed expires soon. Without it,
probes get no assignments or no replies. Sign a new certificate with the root key.`,
  report_mailbox: `The mailbox for
[DMARC and TLS reports](../testing/deliverability.md#read-dmarc-and-tls-reports) has failed for
${formatDuration(failingMsMax)} or, with several customers, has had no new report for ${silentMsMax / dayMs}
days. Check its login, and that the domains still send their reports there. Alerts still work.`,
  disk_space: `The embedded database will fill its disk within ${horizonMs / dayMs} days, or less than
${freeBytesMin / 1e6} MB are free. On a full disk, no outage is reported. Add space, or
[keep results for less time](../operation/sizing.md).`,
} satisfies Partial<Record<ReadinessId, string>>
