/** `npm run deb`: packs dist/lib and the responder as Debian packages in dist, for this machine's CPU. */
import { execFileSync } from 'node:child_process'
import { chmodSync, cpSync, mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { version } from '../coordinator/version.ts'
import { requireLocked, root } from './build-dependencies.ts'

type Package = {
  name: string
  architecture: string
  /** Each installed path with its source in the checkout. */
  files: Record<string, string>
  programs?: string[]
  links?: Record<string, string>
}

const run = (program: string, ...args: string[]): string =>
  execFileSync(program, args, { encoding: 'utf8' }).trim()

const node = `node_modules/node-linux-${process.arch}`
/** The layout of the npm package, so that its command finds everything. */
const ofServer = [
  ...['bin/mailscout', 'dist/lib', 'docs', 'deploy', `${node}/bin/node`, `${node}/LICENSE`],
  ...['README.md', 'CHANGELOG.md', 'SECURITY.md'],
]
const ofResponder = {
  'usr/share/mailscout-responder/mailscout-responder.sh': 'responder/responder.sh',
  'usr/share/mailscout-responder/install.sh': 'coordinator/api/downloads/install.sh',
  'usr/sbin/mailscout-responder-setup': 'deploy/debian/mailscout-responder-setup',
}

function pack({ name, architecture, files, programs = [], links = {} }: Package): void {
  const tree = join(root, 'dist/deb', name)
  rmSync(tree, { recursive: true, force: true })
  const all = { ...files, DEBIAN: `deploy/debian/${name}`, [`usr/share/doc/${name}/copyright`]: 'LICENSE' }
  for (const [to, from] of Object.entries(all)) cpSync(join(root, from), join(tree, to), { recursive: true })
  for (const [link, target] of Object.entries(links)) {
    mkdirSync(dirname(join(tree, link)), { recursive: true })
    symlinkSync(target, join(tree, link))
  }
  for (const program of programs) chmodSync(join(tree, program), 0o755)
  const control = join(tree, 'DEBIAN/control')
  const size = Number.parseInt(run('du', '-sk', tree), 10)
  const fields = `Version: ${version.replace('-', '~')}\nArchitecture: ${architecture}\nInstalled-Size: ${size}`
  writeFileSync(control, `Package: ${name}\n${fields}\n${readFileSync(control, 'utf8')}`)
  // Whatever the builder's umask.
  run('chmod', '-R', 'u=rwX,go=rX,a-s', tree)
  console.log(run('dpkg-deb', '--root-owner-group', '-Zzstd', '-z9', '--build', tree, join(root, 'dist')))
  rmSync(dirname(tree), { recursive: true })
}

requireLocked(node)
pack({
  name: 'mailscout',
  architecture: run('dpkg', '--print-architecture'),
  files: {
    ...Object.fromEntries(ofServer.map((path) => [`usr/lib/mailscout/${path}`, path])),
    'lib/systemd/system': 'deploy/systemd',
  },
  links: {
    'usr/bin/mailscout': '../lib/mailscout/bin/mailscout',
    'usr/share/doc/mailscout/docs': '../../../lib/mailscout/docs',
  },
})
pack({
  name: 'mailscout-responder',
  architecture: 'all',
  files: ofResponder,
  programs: Object.keys(ofResponder),
})
