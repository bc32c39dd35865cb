/** Parses a time from a request into milliseconds. */
import { fieldError } from './errors.ts'

/** The schema allows leap seconds, but Date.parse does not. Times before 1970 are clamped to 0. */
export function readTime(field: string, text: string): number {
  const timeMs = Date.parse(text)
  if (Number.isNaN(timeMs))
    throw fieldError(field, 'must be a UTC time in ISO 8601, like 2026-11-23T15:33:48.123Z')
  return Math.max(0, timeMs)
}
