/** Reads the files that hosts download from the coordinator. */
import { createHash } from 'node:crypto'
import { readFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { programName, type ResponderChecksums, scriptName } from '../../core/monitors/responder-commands.ts'

export type Download = { content: Buffer; sha256: Buffer }

export const builtResponderPath = join(import.meta.dirname, '../../../dist', programName)
/** The build puts the script beside the program. */
export const scriptBeside = (programPath: string): string => join(dirname(programPath), scriptName)

/** Reads the file on every call, because a build may replace it. Returns undefined if it does not exist. */
export async function readDownload(path: string): Promise<Download | undefined> {
  try {
    const content = await readFile(path)
    return { content, sha256: createHash('sha256').update(content).digest() }
  } catch (error) {
    if (error instanceof Error && 'code' in error && error.code === 'ENOENT') return undefined
    throw error
  }
}

export const checksumOf = async (path: string): Promise<string | undefined> =>
  (await readDownload(path))?.sha256.toString('hex')

export const readResponderChecksums = async (programPath: string): Promise<ResponderChecksums> => ({
  script: await checksumOf(scriptBeside(programPath)),
  program: await checksumOf(programPath),
})
