/** `npm run test:all` also runs the tests of the gate, with more seeds, larger sizes and further variants. */
export const isThorough = process.env.TEST_THOROUGH === '1'

export const byLevel = <T>({ gate, all }: { gate: T; all: T }): T => (isThorough ? all : gate)

/** For a table whose first rows stand for the others in the gate. */
export const firstInGate = <T>(count: number, rows: readonly T[]): readonly T[] =>
  isThorough ? rows : rows.slice(0, count)
