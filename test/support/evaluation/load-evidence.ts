import type { Evidence } from '../../../coordinator/core/evaluation/evidence.ts'
import type { Sql } from '../../../coordinator/store/db/connection.ts'
import { only } from '../../../coordinator/store/db/listing.ts'
import type { ClaimedMonitor } from '../../../coordinator/store/evaluation/evaluation.ts'
import { loadEvidence } from '../../../coordinator/store/evaluation/evidence.ts'

export const loadEvidenceOf = async (sql: Sql, monitor: ClaimedMonitor): Promise<Evidence> =>
  only(await loadEvidence(sql, [monitor])).evidence
