/**
 * Shows `xn--bcher-kva.example` as `bücher.example`. The dashboard needs this too, and browsers can only
 * convert the other way.
 */

/** Converts the domain of a host name or mail address. A label that is not valid stays as it is. */
export function inUnicode(name: string): string {
  const start = name.lastIndexOf('@') + 1
  return name.slice(0, start) + name.slice(start).split('.').map(readLabel).join('.')
}

function readLabel(label: string): string {
  if (!/^xn--[a-z0-9-]{1,59}$/i.test(label)) return label
  const decoded = decodePunycode(label.slice(4).toLowerCase()) ?? ''
  // Otherwise a label could hide control characters, or pass for a different ASCII name.
  const isPlain = /^[\p{L}\p{M}\p{N}-]+$/u.test(decoded) && /\P{ASCII}/u.test(decoded)
  return isPlain && decoded === decoded.normalize('NFKC') ? decoded : label
}

// The parameters of RFC 3492 §5.
const digits = 'abcdefghijklmnopqrstuvwxyz0123456789'
const base = 36
const tMin = 1
const tMax = 26
const skew = 38
const damp = 700

/** RFC 3492 §6.2. */
function decodePunycode(text: string): string | undefined {
  const split = text.lastIndexOf('-')
  const output = [...text.slice(0, Math.max(split, 0))]
  const input = [...text.slice(split + 1)].map((digit) => digits.indexOf(digit))
  let codePoint = 128
  let position = 0
  let bias = 72
  while (input.length > 0) {
    const before = position
    for (let weight = 1, k = base; ; k += base) {
      const digit = input.shift()
      if (digit === undefined) return undefined
      position += digit * weight
      const threshold = Math.min(Math.max(k - bias, tMin), tMax)
      if (digit < threshold) break
      weight *= base - threshold
    }
    const length = output.length + 1
    codePoint += Math.floor(position / length)
    if (codePoint > 0x10ffff) return undefined
    bias = adaptBias(position - before, length, before === 0)
    position %= length
    output.splice(position++, 0, String.fromCodePoint(codePoint))
  }
  return output.join('')
}

/** RFC 3492 §6.1. */
function adaptBias(change: number, length: number, isFirst: boolean): number {
  let delta = Math.floor(change / (isFirst ? damp : 2))
  delta += Math.floor(delta / length)
  let k = 0
  for (; delta > ((base - tMin) * tMax) / 2; k += base) delta = Math.floor(delta / (base - tMin))
  return k + Math.floor(((base - tMin + 1) * delta) / (delta + skew))
}
