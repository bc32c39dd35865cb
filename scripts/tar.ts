/** Writes a .tar.gz whose bytes depend only on its files. Those of `tar` and zlib differ between machines. */
import { gzipSync } from 'fflate'

export type Member = { path: string; content: string; isProgram?: boolean }

const blockBytes = 512
/** GNU tar warns about a time of 0. */
const modifiedS = Date.UTC(2000, 0) / 1000

export function packArchive(members: readonly Member[]): Uint8Array {
  const blocks = members
    .toSorted((a, b) => (a.path < b.path ? -1 : 1))
    .flatMap((member) => {
      const content = Buffer.from(member.content)
      const padding = (blockBytes - (content.length % blockBytes)) % blockBytes
      return [headerOf(member, content.length), content, Buffer.alloc(padding)]
    })
  return gzipSync(Buffer.concat([...blocks, Buffer.alloc(2 * blockBytes)]), { mtime: 0 })
}

/** The ustar header of POSIX, for a regular file of root. */
function headerOf({ path, isProgram }: Member, size: number): Buffer {
  if (Buffer.byteLength(path) > 100) throw new Error(`${path} is too long for the archive`)
  const octal = (value: number, digits: number) => `${value.toString(8).padStart(digits, '0')}\0`
  const owner = octal(0, 7)
  const header = Buffer.alloc(blockBytes)
  header.write(path)
  header.write(
    octal(isProgram ? 0o755 : 0o644, 7) + owner + owner + octal(size, 11) + octal(modifiedS, 11),
    100,
  )
  // The checksum counts its own field as spaces.
  header.write(`${' '.repeat(8)}0`, 148)
  header.write('ustar\x0000', 257)
  const checksum = header.reduce((sum, byte) => sum + byte, 0)
  header.write(octal(checksum, 6), 148)
  return header
}
