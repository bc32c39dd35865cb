/** The implementation of each service check. Mail tests run as round trips instead. */
import type { ServiceKind } from '../../common/monitor-types/kinds.ts'
import type { TargetOf } from '../../common/wire/assignment.ts'
import type { Check, Checked, CheckOptions } from './check.ts'
import { checkImap } from './imap/check.ts'
import { checkPop3 } from './pop3/check.ts'
import { checkSmtp } from './smtp/check.ts'

const checks: { [K in ServiceKind]: Check<K> } = { smtp: checkSmtp, imap: checkImap, pop3: checkPop3 }

export const runCheck = <K extends ServiceKind>(
  { kind, target }: { kind: K; target: TargetOf<K> },
  options: CheckOptions,
): Promise<Checked> => checks[kind](target, options)
