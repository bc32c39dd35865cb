import { type Static, Type } from 'typebox'
import { architectures } from '../../core/fleet/probe-files.ts'
import { nameSchemas } from '../names.ts'
import { field, oneOf, orNull, Text, Truth } from '../schemas.ts'
import { Enrolling } from './probes.ts'

const run = "sh -c '…' sh https://mailscout.example"
const install = `MAILSCOUT_ENROLMENT_TOKEN=mse1.Zr4f…8Qk.NzbL…x9s ${run} install 0199…`

export const ProbeEnrollment = Type.Object({
  ...Enrolling.properties,
  install_command: field(
    orNull(Text),
    "A shell command for the probe's host, which installs the probe as a systemd service and enrolls it " +
      'at the public URL. It contains the token; null if that is null, or if the installer is not built',
    install,
  ),
  container_command: field(orNull(Text), 'The same for a Docker container', `${install} --container`),
})
export type ProbeEnrollment = Static<typeof ProbeEnrollment>

const ProbeNode = Type.Object({
  architecture: field(oneOf(...architectures), "The processor of the probe's host", 'x64'),
  version: field(Text, 'The version of Node.js', '26.15.1'),
  sha256: field(Text, 'The SHA-256 of the program `node`', '7fde…'),
  served: field(Truth, 'Whether this coordinator has it. If not, it comes from nodejs.org', true),
})

export const ProbeInstaller = Type.Object({
  version: field(Text, 'The version of the probe that it installs', '0.7.0'),
  upgrade_command: field(Text, "A shell command that upgrades a host's probe service", `${run} upgrade`),
  container_upgrade_command: field(Text, 'The same for a Docker container', `${run} upgrade --container`),
  uninstall_command: field(
    Text,
    'A shell command that removes the service with its identity and settings. It needs no coordinator',
    '/opt/mailscout-probe/current/bin/uninstall',
  ),
  installer_sha256: field(Text, 'The SHA-256 of `/probe/install.sh`, which the commands check', '0a1b…'),
  archive_sha256: field(Text, 'The SHA-256 of `/probe/mailscout-probe.tar.gz`', '2c3d…'),
  node: Type.Array(ProbeNode, { description: 'The builds of Node.js that the installer accepts' }),
})
export type ProbeInstaller = Static<typeof ProbeInstaller>

nameSchemas({ ProbeEnrollment, ProbeInstaller, ProbeNode })
