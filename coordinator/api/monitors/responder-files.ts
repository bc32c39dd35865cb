/** The files that a mail administrator downloads: the single-file responder and its install scripts. */
import { join } from 'node:path'
import { runInstaller } from '../../core/monitors/responder-commands.ts'
import { checksumOf, readResponderChecksums } from '../../flow/operations/downloads.ts'
import type { ApiContext } from '../context.ts'

export { programName, scriptName } from '../../core/monitors/responder-commands.ts'
export { scriptBeside } from '../../flow/operations/downloads.ts'

export const shProgramName = 'mailscout-responder.sh'
export const shProgramPath = join(import.meta.dirname, '../../../responder/responder.sh')
export const eventSinkName = 'event-sink.vbs'
export const eventSinkScriptName = 'install-event-sink.vbs'
export const downloadPath = (name: string): string => join(import.meta.dirname, './responder-scripts', name)

export const readGuideChecksums = async (programPath: string) => ({
  ...(await readResponderChecksums(programPath)),
  shProgram: await checksumOf(shProgramPath),
  eventSink: await checksumOf(downloadPath(eventSinkName)),
  eventSinkScript: await checksumOf(downloadPath(eventSinkScriptName)),
})
export type GuideChecksums = Awaited<ReturnType<typeof readGuideChecksums>>

/** The command that runs install.sh, without options. */
export const readInstaller = async ({ setup, responderPath }: ApiContext): Promise<string> =>
  runInstaller(setup.publicUrl, await readResponderChecksums(responderPath))
