/** Probes before 0.8 report "no such name" and a silent resolver alike. Their set-up tells which it was. */
import type { TestResult } from '../../../common/wire/results.ts'
import { voidsOwnNetworkFaults } from '../../core/evaluation/self-checks/outlook.ts'
import { readRelease } from '../../store/fleet/peers.ts'
import type { Transaction } from '../context.ts'

const isUnclear = ({ outcome, detail }: TestResult): boolean =>
  outcome === 'dns' && !detail.reason_code && !detail.network_ok && !detail.relay

/** A probe that makes control look-ups reports silence with `network_ok`, or else as not run. */
export async function withDnsAnswers(
  { sql, settings }: Pick<Transaction, 'sql' | 'settings'>,
  probeId: string,
  results: TestResult[],
): Promise<TestResult[]> {
  if (!results.some(isUnclear)) return results
  if (!voidsOwnNetworkFaults(await readRelease(sql, probeId), settings.references.length > 0)) return results
  return results.map((result) =>
    isUnclear(result) ? { ...result, detail: { ...result.detail, reason_code: 'no_such_server' } } : result,
  )
}
