/** `doctor probe [ADDRESS …]` and `doctor coordinator`, with its settings. Exits with 1 if a check fails. */
import { printFindings } from '../common/doctor/examine.ts'
import { type Finding, failed } from '../common/doctor/finding.ts'
import { errorMessage } from '../common/errors.ts'
import { systemRuntime } from '../common/runtime.ts'
import { examineCoordinator } from '../coordinator/commands/doctor.ts'
import { readCoordinatorConfig } from '../coordinator/config.ts'
import { readProbeConfig } from '../probe/config.ts'
import { examineProbe } from '../probe/doctor/doctor.ts'

async function examinePart([part, ...addresses]: string[]): Promise<Finding[]> {
  if (part === 'probe') return await examineProbe(readProbeConfig(process.env), systemRuntime, addresses)
  if (part === 'coordinator')
    return await examineCoordinator(readCoordinatorConfig(process.env), systemRuntime)
  return [
    failed('no component to check was given', 'Use: doctor probe, doctor coordinator or responder doctor.'),
  ]
}

const findings = await examinePart(process.argv.slice(2)).catch((error: unknown) => [
  failed(errorMessage(error), "Run this with the service's environment variables."),
])
process.exit(printFindings(findings, (text) => process.stdout.write(text)))
