/**
 * With --tiny, each row does all its steps on very little data. The figures then mean nothing, but the gate
 * notices a row that can no longer run.
 */
export const isTiny = process.argv.includes('--tiny')

export const sized = <T>(full: T, tiny: T): T => (isTiny ? tiny : full)
