import type { Runtime } from '../../../common/runtime.ts'
import { several } from '../../core/text/numbers.ts'
import type { Rows, Snapshot } from '../../store/db/backup.ts'

const everyMs = 200

/** Replaces the line. An empty string clears it. */
export type ShowProgress = (line: string) => void

export const onTerminal: ShowProgress = (line) => {
  if (process.stderr.isTTY) process.stderr.write(`\r\x1b[K${line}`)
}

export function withProgress<S extends Snapshot>(
  snapshot: S,
  verb: string,
  { runtime, progress = onTerminal }: { runtime: Runtime; progress?: ShowProgress },
): S {
  const { rows_estimate: total } = snapshot
  async function* rows(): AsyncIterable<Rows> {
    let count = 0
    let shownMs = Number.NEGATIVE_INFINITY
    try {
      for await (const batch of snapshot.rows) {
        count += batch.rows.length
        if (runtime.monotonicMs() - shownMs >= everyMs) {
          shownMs = runtime.monotonicMs()
          const share = total && total >= count ? `, about ${Math.floor((count / total) * 100)} %` : ''
          progress(`${verb} ${batch.table}: ${several(count, 'row')} so far${share}`)
        }
        yield batch
      }
    } finally {
      progress('')
    }
  }
  return { ...snapshot, rows: rows() }
}
