/** The files in PostgreSQL's folder that hold no data, and are rebuilt if they are damaged or missing. */
import { existsSync, globSync, lchownSync, mkdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { setAside, writeDurably } from '../../../common/data-files.ts'
import type { Logger } from '../../../common/log.ts'
import type { Place } from './place.ts'

type Rebuildable = {
  name: string
  isSound: (text: string) => boolean
  /** Null: PostgreSQL does not need the file. */
  content: string | null
}

const isText = (text: string): boolean => !text.includes('\0')
/** Two digits, as a single one is the start of a truncated file. */
export const isVersion = (text: string): boolean => /^\d{2,}\s*$/.test(text)

const fixedFiles: readonly Rebuildable[] = [
  {
    name: 'postgresql.conf',
    isSound: isText,
    content: '# Mailscout passes the settings that it needs on the command line.\n',
  },
  { name: 'postgresql.auto.conf', isSound: isText, content: null },
  {
    name: 'pg_hba.conf',
    isSound: (text) => isText(text) && /^\s*(local|include\w*)\s.*\S/m.test(text),
    content: 'local all all trust\n',
  },
  // A magic number and a checksum, because we use no logical replication.
  {
    name: 'pg_logical/replorigin_checkpoint',
    isSound: (text) => text.length >= 8 && !text.startsWith('\0'),
    content: null,
  },
]

/** These are usually empty, so archives and object stores leave them out. Parents come first. */
const emptyFolders = [
  'pg_commit_ts',
  'pg_dynshmem',
  'pg_logical',
  'pg_logical/mappings',
  'pg_logical/snapshots',
  'pg_notify',
  'pg_replslot',
  'pg_serial',
  'pg_snapshots',
  'pg_stat',
  'pg_stat_tmp',
  'pg_tblspc',
  'pg_twophase',
]

/** The server must be stopped. A folder that is not PostgreSQL's is left alone. */
export function rebuildFiles({ data, runAs }: Place, logger: Logger): void {
  if (!existsSync(join(data, 'global/pg_control'))) return
  for (const folder of emptyFolders.map((name) => join(data, name))) {
    const isNew = mkdirSync(folder, { recursive: true, mode: 0o700 }) !== undefined
    if (isNew && runAs !== undefined) lchownSync(folder, runAs.uid, runAs.gid)
  }
  for (const { name, isSound, content } of [...fixedFiles, ...versionFiles(data)]) {
    const path = join(data, name)
    const text = readIfThere(path)
    if (text === undefined ? content === null : isSound(text)) continue
    const was = text === undefined ? 'was missing' : `was damaged, and is kept as ${setAside(path)}`
    if (content !== null) writeDurably(path, content, runAs)
    logger.warn(`repaired ${path}, which ${was}`)
  }
}

/** The folder and each of its databases have a copy, so any sound one restores the others. */
function versionFiles(data: string): Rebuildable[] {
  const databases = globSync('base/[0-9]*', { cwd: data })
  const names = ['.', ...databases].map((folder) => join(folder, 'PG_VERSION'))
  const content = names.map((name) => readIfThere(join(data, name)) ?? '').find(isVersion)
  return content === undefined ? [] : names.map((name) => ({ name, isSound: isVersion, content }))
}

const readIfThere = (path: string): string | undefined =>
  existsSync(path) ? readFileSync(path, 'latin1') : undefined
