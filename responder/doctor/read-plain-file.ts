/** Safely reads other users' files as root. */
import { readFileSync, statSync } from 'node:fs'

/** Larger than any journal. */
const bytesMax = 4 * 1024 * 1024

/**
 * Undefined if the file is missing or unreadable. Reads only regular files, because a user may have replaced
 * one with a device or a pipe, which root would read forever.
 */
export function readPlainFile(path: string): string | undefined {
  try {
    const stat = statSync(path)
    return stat.isFile() && stat.size <= bytesMax ? readFileSync(path, 'utf8') : undefined
  } catch {
    return undefined
  }
}
