/** `npm run deb`: packs dist/lib and the responder as Debian packages in dist, for this machine's CPU. */
import { execFileSync } from 'node:child_process'
import {
  appendFileSync,
  chmodSync,
  cpSync,
  mkdirSync,
  readdirSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { dirname, join } from 'node:path'
import { gzipSync } from 'node:zlib'
import { version } from '../coordinator/helpers/version.ts'
import { requireLocked, root } from './build-dependencies.ts'
import { withIncludes } from './includes.ts'

type Package = {
  name: string
  architecture: string
  /** Each installed path with its source in the checkout. */
  files: Record<string, string>
  /** The only files that are executable. */
  programs?: string[]
  links?: Record<string, string>
}

const debian = join(root, 'deploy/debian')
const debianVersion = version.replace('-', '~')
const maintainer = `Mailscout maintainers <${process.env.DEBEMAIL || 'maintainers@mailscout.example'}>`
const maintainerScripts = ['config', 'postinst', 'prerm', 'postrm']

const sh = (script: string, cwd = root): string =>
  execFileSync('sh', ['-ec', script], { cwd, encoding: 'utf8' }).trim()

function pack(one: Package): void {
  const { name, architecture, files, programs = [], links = {} } = one
  const tree = join(root, 'dist/deb', name)
  rmSync(tree, { recursive: true, force: true })
  const all = { ...files, [`usr/share/doc/${name}/copyright`]: 'deploy/debian/copyright' }
  for (const [to, from] of Object.entries(all)) cpSync(join(root, from), join(tree, to), { recursive: true })
  for (const [link, target] of Object.entries(links)) {
    mkdirSync(dirname(join(tree, link)), { recursive: true })
    symlinkSync(target, join(tree, link))
  }
  writeFileSync(join(tree, `usr/share/doc/${name}/changelog.gz`), gzipSync(changelog(name), { level: 9 }))
  const scripts = writeControlFiles(tree, one)
  // Whatever the builder's umask, and the modes in npm's packages.
  sh('find . -type d -exec chmod 00755 {} + -o -type f -exec chmod 644 {} +', tree)
  for (const program of [...programs, ...scripts]) chmodSync(join(tree, program), 0o755)
  // Not named by the Debian version, because release pages replace a "~" in file names.
  const file = `${name}_${version}_${architecture}.deb`
  console.log(sh(`dpkg-deb --root-owner-group -Zxz -z2 --build deb/${name} ${file}`, join(root, 'dist')))
  rmSync(dirname(tree), { recursive: true })
}

/** Fills the folder DEBIAN, and returns the paths of its scripts. */
function writeControlFiles(tree: string, { name, architecture, files }: Package): string[] {
  const checksums = sh("find * -type f ! -path 'etc/*' -exec md5sum {} + | sort -k 2", tree)
  const sizeKb = Number.parseInt(sh('du -sk .', tree), 10)
  const folder = join(tree, 'DEBIAN')
  mkdirSync(folder)
  writeFileSync(join(folder, 'md5sums'), `${checksums}\n`)
  for (const path of Object.keys(files))
    if (path.startsWith('etc/')) appendFileSync(join(folder, 'conffiles'), `/${path}\n`)
  writeFileSync(
    join(folder, 'control'),
    `Package: ${name}\nVersion: ${debianVersion}\nArchitecture: ${architecture}\n` +
      `Maintainer: ${maintainer}\nInstalled-Size: ${sizeKb}\n`,
  )
  const sources = readdirSync(join(debian, name))
  // A script cannot read shared code while it purges, because the package's files are gone by then.
  for (const file of sources)
    appendFileSync(join(folder, file), withIncludes(join(debian, name, file), debian))
  return sources.filter((file) => maintainerScripts.includes(file)).map((file) => `DEBIAN/${file}`)
}

function changelog(name: string): string {
  const seconds = Number(process.env.SOURCE_DATE_EPOCH) || Date.now() / 1000
  const date = new Date(seconds * 1000).toUTCString().replace('GMT', '+0000')
  return `${name} (${debianVersion}) stable; urgency=medium

  * See /usr/lib/mailscout/CHANGELOG.md in the package "mailscout".

 -- ${maintainer}  ${date}
`
}

const node = `node_modules/node-linux-${process.arch}`
/** The layout of the npm package, so that its command finds everything. */
const ofServer = [
  'bin/mailscout',
  'dist/lib',
  'docs',
  'deploy',
  `${node}/bin/node`,
  `${node}/LICENSE`,
  'README.md',
  'CHANGELOG.md',
  'SECURITY.md',
]
const ofResponder = {
  'usr/share/mailscout-responder/mailscout-responder.sh': 'responder/responder.sh',
  'usr/share/mailscout-responder/install.sh': 'dist/lib/dist/install.sh',
  'usr/sbin/mailscout-responder-setup': 'deploy/debian/mailscout-responder-setup',
}

requireLocked(node)
pack({
  name: 'mailscout',
  architecture: sh('dpkg --print-architecture'),
  files: {
    ...Object.fromEntries(ofServer.map((path) => [`usr/lib/mailscout/${path}`, path])),
    'etc/fail2ban/filter.d/mailscout.conf': 'deploy/fail2ban/mailscout.conf',
    'usr/lib/systemd/system': 'deploy/systemd',
    'usr/share/lintian/overrides/mailscout': 'deploy/debian/lintian-overrides',
  },
  programs: ['usr/lib/mailscout/bin/mailscout', `usr/lib/mailscout/${node}/bin/node`],
  links: {
    'usr/bin/mailscout': '../lib/mailscout/bin/mailscout',
    'usr/share/doc/mailscout/docs': '../../../lib/mailscout/docs',
  },
})
pack({ name: 'mailscout-probe', architecture: 'all', files: {} })
pack({
  name: 'mailscout-responder',
  architecture: 'all',
  files: ofResponder,
  programs: Object.keys(ofResponder),
})
