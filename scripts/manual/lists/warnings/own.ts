/** The warnings about Mailscout's own parts. Without a `todo`, what to do is their `advice` in the code. */
import type { WarningKind } from '../../../../coordinator/core/warnings/kinds.ts'
import type { WarningHelp } from './help.ts'

export const aboutDestinations: Record<WarningKind<'destination'>, WarningHelp> = {
  destination_failing: {
    means: `Three attempts in a row [have failed](../alerts/channels.md#when-a-destination-fails), or the
      monthly test was rejected. An error that may be temporary must last 5 minutes.`,
    todo: 'Fix the cause, and send the destination a test message.',
  },
  destination_disabled: {
    means: `The destination's provider says that it is gone, or its owner has
      [opted out of SMS](../alerts/sms.md#opting-out), so it gets no alerts.`,
    todo: `Enter a new address, or send the destination a test message to enable it again. After an opt-out,
      its owner texts \`START\`.`,
  },
}

export const aboutProbes: Record<WarningKind<'probe'>, WarningHelp> = {
  probe: {
    means: `The probe is offline, stopped, refused or [too
      old](../operation/upgrading.md#probes-that-are-too-old), or [its disk or
      clock](../operation/probes.md#when-a-probe-fails) prevents all tests.`,
    todo: "Check the probe's host and log, or retire the probe.",
  },
  inbox: {
    means: 'The probe cannot receive replies.',
    todo: "Check the probe's mailbox, or its DNS records and incoming port 25.",
  },
  relay: {
    means: 'The probe cannot send through its relay.',
    todo: "Check the account's password and sending limits.",
  },
  port_25: {
    means: "The probe's outgoing port 25 is blocked, and it has no relay or a quorum depends on that port.",
    todo: 'Have the port opened, or [use a relay](../operation/sending.md#send-through-a-relay).',
  },
  probe_duplicate: {
    means: "Two processes use one probe's identity, as on a cloned machine.",
    todo: 'Stop the copy, or enroll it as a new probe.',
  },
  probe_results: {
    means: `The probe is connected, but monitors lack their quorum because it has no usable results for them.
      This fault opens at once.`,
    todo: "Read the probe's log, and its results on those monitors.",
  },
  probe_rejected: { means: "Many unrelated domains have rejected the probe's mail within an hour." },
  probe_listed: { means: "The probe's address is on one of the blocklists that you have switched on." },
  relay_capped: {
    means: `The probe has skipped tests at a customer's [relay cap](../operation/sending.md#sending-limits).
      The warning clears after a day without a skipped test.`,
  },
}

export const aboutInstallation: Record<WarningKind<'installation'>, WarningHelp> = {
  shared_cause: {
    means: `Several probes failed together for one reason. For example, all lost the coordinator, or use one
      mail provider. People get this one fault, whereas webhooks and PagerDuty get each probe's.
      The shared fault opens when the first probe's fault would.`,
    todo: 'Look first where the message says. **Probes** shows what each probe reports.',
  },
  reference: { means: 'A [reference server](../operation/probes.md#reference-servers) replies to no probe.' },
  backup: {
    means: `The daily [backup](../operation/backups.md) failed or does not fit its disk, or its folder
does not answer or [has vanished](../operation/backups.md#if-the-folder-has-vanished).`,
    todo: 'Remove the cause, or set `MAILSCOUT_BACKUP_DIR` to another folder. The backup is retried hourly.',
  },
  upgrade_backup: {
    means: `The [backup before an upgrade](../operation/upgrading.md#the-backup-before-an-upgrade) failed or
      took more than 5 minutes, and the database was migrated without it. The fault ends after a day.`,
    todo: 'If you may want to roll back, copy the latest earlier backup elsewhere before it is deleted.',
  },
  disk: {
    means: `The database's disk will be [full](../operation/sizing.md) within 14 days. The fault ends once
      80 % of the free space would last that long.`,
  },
  replica: { means: 'The coordinator cannot use the standby database for reading.' },
  account_certificate: {
    means: `The certificate of a server that Mailscout logs in to [expires soon](#certificate_expires). This
      covers the account for alert e-mails, the forward and DMARC mailboxes, a probe's mailbox and relay, an
      SMS gateway with its own URL, and the operator's own ntfy server. Mailscout reads each certificate every
      6 hours, without a login, unless verification is off or a proxy is in the way.`,
    todo: 'Renew the certificate, or ask whoever runs the server. The fault ends within 20 minutes of that.',
  },
  signing_certificate: {
    means: `With an [offline root key](../operation/backups.md#keep-the-root-key-offline), the coordinator's
      certificate expires within 14 days, or a probe's last certificate within 3.`,
    todo: 'Sign a new certificate with the root key. A coordinator needs a restart to read it.',
  },
  https: {
    means: `With a [host name](../operation/network.md#add-https), Mailscout cannot get its certificate or
      open port 443. The fault also opens once renewals have failed for a tenth of the renewal period,
      which is 3 days for a certificate of 90 days.`,
    todo: `Follow the fault's [remedy](../operation/network.md#if-there-is-no-certificate). Then run
      \`sudo mailscout sign-in\` to try again.`,
  },
  key_lost: {
    means: `A coordinator's \`root.pem\` or \`coordinator.pem\`
      [was missing](../operation/troubleshooting.md#a-file-or-folder-is-missing), and it made a new key.`,
    todo: `Put the old key back with the command that the fault shows. To keep the new key, delete
      \`DATA_DIR/substitute-keys\`. Then restart.`,
  },
  report_mailbox: {
    means: `The mailbox for DMARC and TLS reports cannot be read, or gets no reports for any of several
      customers.`,
    todo: "Check the mailbox's login and quota, and that it receives mail.",
  },
  forward_mailbox: {
    means: `The probes cannot read the [forward mailbox](../testing/forward.md#the-forward-mailbox), or their
      own messages do not reach it. Meanwhile, missing forwards cause no alert.`,
    todo: "Check the mailbox's login, quota and spam folders, and that it gets mail for `name+anything@`.",
  },
  forwards_refused: { means: 'The forwards of unrelated customers bounce with the same response.' },
  sms_gateway: {
    means: 'An [SMS gateway](../alerts/sms.md) does not accept messages, or they do not arrive.',
    todo: 'Check the login, credit and sender under **Settings → SMS gateways**, and send a test SMS.',
  },
  alert_account: {
    means: `The account for alert e-mails or for calls [fails](notifications.md#whose-failure-it-is), or an
      ntfy server takes no more messages from Mailscout. It also opens if an SMS was due without a gateway.`,
    todo: 'Follow the remedy that the fault names, and send a test message on that channel.',
  },
  background_work: {
    means: `Some of the coordinator's [work keeps
      failing](../operation/monitoring.md#work-that-keeps-failing).`,
  },
  silence: {
    means: `A monitor has stopped passing, or shows as up without results, and
      [nobody was told](../operation/monitoring.md#outages-that-nobody-was-told-of).
      This fault opens at once.`,
    todo: 'Look at the monitor now, and tell its owner.',
  },
  sending_limit: {
    means:
      "The [limit](../alerts/timing.md#sending-limits) of a probe's account or of the forward mailbox " +
      'slows monitors. With one customer, you get it only once an interval exceeds an hour.',
  },
  sms_exceeded: {
    means:
      'A customer has had more SMS in 24 hours than its [`sms_per_day`](../alerts/sms.md#what-sms-cost).',
  },
}
