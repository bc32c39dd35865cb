import type { Correction } from '../api/resources.ts'

export const correctionText = ({ counts_as }: Pick<Correction, 'counts_as'>): string =>
  counts_as === 'outage' ? 'Corrected: a real outage' : 'Corrected: no outage'
