/** Asks the running coordinator to try for its certificate now, and waits for what comes of it. */
import { secondMs } from '../../common/durations.ts'
import { sleep } from '../../common/runtime.ts'
import type { CoordinatorOptions } from '../app.ts'
import { type HttpsStatus, isServing } from '../core/https/status.ts'
import { HttpsFiles } from '../process/https/files.ts'
import type { HttpsSettings } from '../settings/https.ts'
import { announce } from '../store/db/announce.ts'
import type { Sql } from '../store/db/connection.ts'

const pollMs = 200
const attemptMsMax = 60 * secondMs
/** A coordinator that says nothing for this long is not running, or not with this name. */
const answerMsMax = 10 * secondMs

/** Null: no coordinator has answered. */
export async function awaitHttps(
  { config, runtime, write }: CoordinatorOptions,
  settings: HttpsSettings,
  sql: Sql,
): Promise<HttpsStatus | null> {
  const files = new HttpsFiles(config.dataDir, settings)
  const askedMs = runtime.wallMs()
  const startedMs = runtime.monotonicMs()
  await announce(sql, 'https')
  for (let hasSaid = false; ; await sleep(runtime, pollMs)) {
    const report = await files.readReport()
    if (report !== null && report.answered_ms >= askedMs) return report
    const waitedMs = runtime.monotonicMs() - startedMs
    if (!report?.is_busy) {
      if (waitedMs >= answerMsMax) return null
      continue
    }
    if (waitedMs >= attemptMsMax) return report
    if (!hasSaid) {
      const verb = isServing(report, askedMs) ? 'Renewing the' : 'Getting a'
      write(`${verb} certificate for ${settings.name} …\n\n`)
    }
    hasSaid = true
  }
}
