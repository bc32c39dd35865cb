/**
 * How long a test waits for something that should happen at once. Only a failing test waits this long, and a
 * machine that is busy with other work is many times slower than an idle one.
 */
export const patienceMs = 90_000
