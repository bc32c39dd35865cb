/**
 * Builds the probe's archive, and the installer that has its checksum. The same sources give the same bytes
 * on every machine, because one command must work with each coordinator of a cluster.
 */
import { createHash } from 'node:crypto'
import { mkdirSync, readdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs'
import { join, relative } from 'node:path'
import { build } from 'esbuild'
import { gzipSync } from 'fflate'
import { packTar } from 'modern-tar'
import { allocatorSettings } from '../common/host/allocator.ts'
import { probeFlags } from '../common/host/probe-flags.ts'
import {
  archiveName,
  installerName,
  nodeChecksums,
  nodeVersion,
} from '../coordinator/core/fleet/probe-files.ts'
import { version } from '../probe/version.ts'
import { legal, locked, root } from './build-dependencies.ts'
import { bundleOptions } from './bundle-options.ts'
import { withIncludes } from './includes.ts'

type Member = { path: string; content: string; isProgram?: boolean }

const read = (path: string) => readFileSync(join(root, path), 'utf8')

/** A script of probe/install, with the value of each `@NAME@`. */
const script = (name: string, values: Record<string, string> = {}): string =>
  withIncludes(join(root, 'probe/install', name)).replace(/@(\w+)@/g, (all, key) => values[key] ?? all)

/** The files of the archive, and the paths of their sources. */
export async function bundleProbe(): Promise<{ members: Member[]; sources: string[] }> {
  const { outputFiles, metafile } = await build({
    ...bundleOptions,
    entryPoints: ['probe/main.ts', 'probe/deliverability/thread.ts', 'bin/probe/cli.ts'],
    outdir: 'lib',
    write: false,
    metafile: true,
  })
  const sources = Object.keys(metafile.inputs)
  const launcher = script('mailscout.sh', {
    FLAGS: probeFlags.join(' '),
    ALLOCATOR: Object.entries(allocatorSettings)
      .map(([name, value]) => `${name}=${value}`)
      .join(' '),
  })
  const members = [
    ...outputFiles.map(({ path, text }) => ({ path: relative(root, path), content: text })),
    { path: 'bin/mailscout', content: launcher, isProgram: true },
    { path: 'bin/uninstall', content: script('uninstall.sh'), isProgram: true },
    { path: 'mailscout-probe.service', content: read('deploy/systemd/mailscout-probe.service') },
    {
      path: 'package.json',
      content: `${JSON.stringify({ name: 'mailscout-probe', version, type: 'module' })}\n`,
    },
    { path: 'LICENSE', content: read('LICENSE') },
    { path: 'THIRD-PARTY-LICENSES', content: licensesOf(sources) },
  ]
  return { members, sources }
}

function licensesOf(sources: readonly string[]): string {
  const packages = new Set(
    sources.flatMap((path) => /^.*node_modules\/(@[^/]+\/)?[^/]+/.exec(path)?.[0] ?? []),
  )
  const sections = [...packages].sort().map((path) => {
    const files = readdirSync(join(root, path)).filter((name) => legal.test(name))
    const entry = locked[path]
    const title = `${path.replace(/.*node_modules\//, '')} ${entry?.version} (${entry?.license})`
    return [`==== ${title}`, ...files.sort().map((name) => read(join(path, name)))].join('\n\n')
  })
  const node = `==== Node.js (MIT)\n\nhttps://github.com/nodejs/node/blob/v${nodeVersion}/LICENSE\n`
  return [...sections, node].join('\n\n')
}

/** The bytes depend only on the members. Those of `tar` and zlib differ between machines. */
export async function packArchive(members: readonly Member[]): Promise<Uint8Array> {
  // GNU tar warns about a time of 0.
  const mtime = new Date(Date.UTC(2000, 0))
  const entries = members
    .toSorted((a, b) => (a.path < b.path ? -1 : 1))
    .map(({ path, content, isProgram }) => ({
      header: { name: path, size: Buffer.byteLength(content), mode: isProgram ? 0o755 : 0o644, mtime },
      body: content,
    }))
  return gzipSync(await packTar(entries), { mtime: 0 })
}

async function writeProbeFiles(folder: string, members: readonly Member[]): Promise<void> {
  const archive = await packArchive(members)
  const installer = script('main.sh', {
    VERSION: version,
    ARCHIVE_SHA256: createHash('sha256').update(archive).digest('hex'),
    NODE_VERSION: nodeVersion,
    NODE_X64_SHA256: nodeChecksums.x64,
    NODE_ARM64_SHA256: nodeChecksums.arm64,
  })
  mkdirSync(folder, { recursive: true })
  // Another coordinator of this checkout may be serving or building them.
  const draft = join(folder, `draft-${process.pid}`)
  for (const [name, content] of Object.entries({ [archiveName]: archive, [installerName]: installer })) {
    writeFileSync(draft, content)
    renameSync(draft, join(folder, name))
  }
}

export async function buildProbe(folder = join(root, 'dist/probe')): Promise<void> {
  await writeProbeFiles(folder, (await bundleProbe()).members)
}

if (import.meta.main) await buildProbe()
