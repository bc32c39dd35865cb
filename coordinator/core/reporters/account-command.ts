import type { ServerState } from '../../../common/wire/server-report.ts'

/**
 * Prints the log lines that say who submitted these messages, also after a rotation. The report's schema
 * allows no character in a path or queue id that a shell would act on.
 */
export function accountCommand(
  { system, log }: Pick<ServerState, 'system' | 'log'>,
  queueIds: string[],
): string {
  const ids = queueIds.length === 1 ? queueIds[0] : `(${queueIds.join('|')})`
  const pattern = system === 'exim' ? `'${ids} <='` : `'${ids}: (client|uid)='`
  return log === null || log === 'journal'
    ? `journalctl SYSLOG_FACILITY=2 | grep -E ${pattern}`
    : `zgrep -E ${pattern} ${log}*`
}
