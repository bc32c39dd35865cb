/** Validates the operator's logo. SVG is not accepted, because it can carry scripts. */

/** Small enough to fit into a request body as base64. */
export const logoBytesMax = 128 * 1024
/** A small file can unpack to gigabytes in the browser that shows it. */
export const logoPixelsMax = 2000

type Image = { type: 'image/png' | 'image/jpeg'; width: number; height: number }

export const logoTooLarge = (bytes: number): string =>
  `has ${Math.ceil(bytes / 1024)} KiB: use an image of at most ${logoBytesMax / 1024} KiB`

/** Returns the logo as it is stored, labeled with its real type, or an error message. */
export function readLogo(dataUrl: string): { logo: string } | { error: string } {
  const base64 = /^data:[\w/+.-]{0,100};base64,([A-Za-z0-9+/]+={0,2})$/.exec(dataUrl)?.[1]
  if (base64 === undefined || base64.length % 4 !== 0)
    return { error: 'must be a data URL in base64, like data:image/png;base64,iVBORw0KGgo…' }
  const bytes = atob(base64)
  if (bytes.length > logoBytesMax) return { error: logoTooLarge(bytes.length) }
  const image = readPng(bytes) ?? readJpeg(bytes)
  if (image === null || image.width * image.height === 0)
    return { error: 'is not a complete PNG or JPEG image: convert it to one of these formats' }
  const { type, width, height } = image
  if (Math.max(width, height) > logoPixelsMax)
    return { error: `has ${width} × ${height} pixels: use at most ${logoPixelsMax} in each direction` }
  return { logo: `data:${type};base64,${base64}` }
}

/** Reads a big-endian integer. `bytes` has one byte per character. */
const numberAt = (bytes: string, start: number, length: number): number =>
  [...bytes.slice(start, start + length)].reduce((sum, byte) => sum * 256 + byte.charCodeAt(0), 0)

/** RFC 2083 §3.1 and §4.1: the signature, IHDR as the first chunk, and IEND as the last. */
function readPng(bytes: string): Image | null {
  if (!bytes.startsWith('\x89PNG\r\n\x1a\n\0\0\0\rIHDR') || !bytes.includes('\0\0\0\0IEND')) return null
  return { type: 'image/png', width: numberAt(bytes, 16, 4), height: numberAt(bytes, 20, 4) }
}

/** ITU-T T.81 annex B: skips segments until it finds a frame header of a type that browsers can display. */
function readJpeg(bytes: string): Image | null {
  if (!bytes.startsWith('\xff\xd8')) return null
  let at = 2
  while (bytes[at] === '\xff') {
    const marker = bytes.charCodeAt(at + 1)
    if (marker >= 0xc0 && marker <= 0xc2 && bytes.includes('\xff\xd9', at))
      return { type: 'image/jpeg', width: numberAt(bytes, at + 7, 2), height: numberAt(bytes, at + 5, 2) }
    at += marker === 0xff ? 1 : 2 + numberAt(bytes, at + 2, 2)
  }
  return null
}
