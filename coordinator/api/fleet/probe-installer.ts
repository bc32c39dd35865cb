import { ProbeInstaller } from '../../contract/fleet/probe-installer.ts'
import {
  type Installer,
  inContainer,
  uninstallCommand,
  upgradeCommand,
} from '../../core/fleet/install-commands.ts'
import {
  architectures,
  archiveName,
  installerName,
  nodeChecksums,
  nodeVersion,
} from '../../core/fleet/probe-files.ts'
import type { ApiContext, ApiServer } from '../context.ts'
import { findNode } from './node-files.ts'
import { readProbeFile } from './probe-downloads.ts'

export async function readInstaller(context: ApiContext): Promise<Installer> {
  const { sha256 } = await readProbeFile(context, installerName)
  return { publicUrl: context.setup.publicUrl, sha256: sha256.toString('hex') }
}

export function registerProbeInstaller(app: ApiServer, context: ApiContext): void {
  const schema = {
    tags: ['probes'],
    operationId: 'getProbeInstaller',
    summary: 'Get the commands that upgrade and uninstall a probe',
    description: 'They are the same for all probes. Get them again after each upgrade of the coordinator.',
    response: { 200: ProbeInstaller },
  }
  app.get('/probe-installer', { config: { needs: 'operator' }, schema }, async () => {
    const installer = await readInstaller(context)
    const archive = await readProbeFile(context, archiveName)
    const node = architectures.map(async (architecture) => ({
      architecture,
      version: nodeVersion,
      sha256: nodeChecksums[architecture],
      served: (await findNode(architecture)) !== undefined,
    }))
    return {
      version: context.version,
      upgrade_command: upgradeCommand(installer),
      container_upgrade_command: inContainer(upgradeCommand(installer)),
      uninstall_command: uninstallCommand,
      installer_sha256: installer.sha256,
      archive_sha256: archive.sha256.toString('hex'),
      node: await Promise.all(node),
    }
  })
}
