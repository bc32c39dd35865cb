/** The files that a mail administrator downloads: the single-file responder and its install scripts. */
import { createHash } from 'node:crypto'
import { readFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'

export type Download = { content: Buffer; sha256: Buffer }

export const programName = 'mailscout-responder.cjs'
export const shProgramName = 'mailscout-responder.sh'
export const shProgramPath = join(import.meta.dirname, '../../../responder/responder.sh')
export const scriptName = 'install.sh'
export const eventSinkName = 'event-sink.vbs'
export const eventSinkScriptName = 'install-event-sink.vbs'
export const downloadPath = (name: string): string => join(import.meta.dirname, './responder-scripts', name)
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
