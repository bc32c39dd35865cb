import type { Refusal } from '../../core/report.ts'

/** Thrown for a file that cannot be used. `reason` follows the file's name. */
export class Refused extends Error {
  readonly refusal: Refusal

  constructor(code: Refusal['code'], reason: string) {
    super(reason)
    this.refusal = { code, reason }
  }
}

export const notAReport = (reason = 'is not a DMARC or TLS report') => new Refused('not_a_report', reason)

/** Real reports have fewer than ten levels. */
export const nestingMax = 100
export const tooDeep = () => new Refused('damaged', `is nested more than ${nestingMax} levels deep`)
