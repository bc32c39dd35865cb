import type { Spool } from '../../../common/wire/server-report.ts'

/** A tenth of a very large disk still lasts long. */
const reserveBytesMax = 50 * 2 ** 30
const reserveInodesMax = 10_000
/** The default of ext4. A report has no total of inodes, and a small file system has few to begin with. */
const bytesPerInode = 16_384

/** What a spool is running out of, if anything. `margin` multiplies the reserves. */
export function shortageOf(spool: Spool, margin = 1): 'bytes' | 'inodes' | null {
  const { free_bytes, total_bytes, needed_bytes, free_inodes } = spool
  const tenth = total_bytes / 10
  const isShort = free_bytes < needed_bytes + margin * Math.min(tenth, reserveBytesMax)
  const inodesMin = margin * Math.min(tenth / bytesPerInode, reserveInodesMax)
  if (free_inodes === 0) return 'inodes'
  if (isShort) return 'bytes'
  return free_inodes !== null && free_inodes < inodesMin ? 'inodes' : null
}

export const refusesMail = ({ free_bytes, needed_bytes, free_inodes }: Spool): boolean =>
  free_bytes === 0 || free_bytes < needed_bytes || free_inodes === 0

/** `15 MB`, `1.2 GB`. */
export function bytesText(bytes: number): string {
  const units = ['bytes', 'kB', 'MB', 'GB', 'TB']
  const power = Math.min(units.length - 1, Math.floor(Math.log10(Math.max(1, bytes)) / 3))
  const value = bytes / 1000 ** power
  return `${value.toFixed(power > 0 && value < 10 ? 1 : 0)} ${units[power]}`
}
