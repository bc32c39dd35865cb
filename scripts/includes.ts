/** Joins shell scripts that must be delivered as one file. */
import { readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'

/** The script, with each line `#INCLUDE FILE` replaced by that file from `folder`. */
export const withIncludes = (path: string, folder = dirname(path)): string =>
  readFileSync(path, 'utf8').replace(/^#INCLUDE (.+)\n/gm, (_, file) =>
    withIncludes(join(folder, file), folder),
  )
