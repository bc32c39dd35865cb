/** The parts of the installation whose faults are sent to the operator, each with what to do. */
export const faultAdvice = {
  probe: "Check the probe's host, its process and its log. Retire it if it is no longer needed.",
  inbox: "Check the probe's return mailbox or SMTP listener. Until then, its round trips do not count.",
  relay: "Check the account's password and sending limits. Until then, its test messages do not count.",
  reference: 'Check that the server runs, and read its responder.log.',
  backup: 'Remove the cause, or set MAILSCOUT_BACKUP_DIR to another folder. It is tried again every hour.',
  disk: 'Free up space, enlarge the disk, or lower MAILSCOUT_RETENTION_DAYS.',
  replica: 'Check the standby, its replication, and DATABASE_READ_URL.',
  report_mailbox: 'Check its login in the settings, its quota, and that it receives mail.',
  background_work: "The coordinator's log has the whole error. The work is tried again until it succeeds.",
}

export type FaultKind = keyof typeof faultAdvice
