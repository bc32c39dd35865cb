/** Exponential backoff for retries, starting at 1 s. */
export const growingPauseMs = (failures: number, pauseMsMax: number): number =>
  Math.min(pauseMsMax, 1000 * 2 ** Math.min(failures - 1, 16))
