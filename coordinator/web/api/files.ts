import { ApiError, readProblem } from './problem.ts'

/** A browser refuses to read a file that changed after it was chosen. To `fetch`, that is a network error. */
export const bytesOf = (file: File): Promise<ArrayBuffer> =>
  file.arrayBuffer().catch(() => {
    const detail = `${file.name} has changed, or cannot be read. Choose it again`
    throw new ApiError(readProblem(400, { detail }))
  })
