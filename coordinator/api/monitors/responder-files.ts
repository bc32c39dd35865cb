/** What a mail administrator downloads: the responder as one file, and the script that installs it. */
import { createHash } from 'node:crypto'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'

export type Download = { content: Buffer; sha256: Buffer }

export const programName = 'mailscout-responder.cjs'
export const shProgramName = 'mailscout-responder.sh'
export const shProgramPath = join(import.meta.dirname, '../../../responder/responder.sh')
export const scriptName = 'install.sh'
export const eventSinkName = 'event-sink.vbs'
export const eventSinkScriptName = 'install-event-sink.vbs'
export const downloadPath = (name: string): string => join(import.meta.dirname, '../downloads', name)
export const scriptPath = downloadPath(scriptName)

/** Read anew each time, because a build may replace it; undefined where there is no such file. */
export async function readDownload(path: string): Promise<Download | undefined> {
  try {
    const content = await readFile(path)
    return { content, sha256: createHash('sha256').update(content).digest() }
  } catch (error) {
    if (error instanceof Error && 'code' in error && error.code === 'ENOENT') return undefined
    throw error
  }
}
