/** Rewrites a text for carriers that drop SMS with links. Their filters also take a bare domain for one. */
import { onOneLine } from '../../text/tidy.ts'
import { toGsm7 } from './gsm7.ts'

/** The group is the host. Punctuation at the end belongs to the sentence. */
const url =
  /\b[a-z]{2,10}:\/\/(?:[^\s/@]*@)?([\p{L}\p{M}\d.-]*[\p{L}\p{M}\d])?(?:[^\s"<>]*[^\s"<>.,;:!?')\]])?/giu
const dotted = /[\p{L}\p{M}\d_-]+(?:\.[\p{L}\p{M}\d_-]+)+/gu
/** Unlike a status code, a version or `e.g.`, a domain has a label that starts with two letters. */
const topLevel = /\.\p{L}[\p{L}\p{M}]/u
const ipv4 = /\d+\.\d+\.\d+\.\d/

function rewrite(text: string, dot: string): string {
  return text.replace(url, '$1').replace(dotted, (name) => {
    if (topLevel.test(name)) return name.replaceAll('.', dot)
    return ipv4.test(name) ? name.replace(/(?<=\d+\.\d+\.\d+)\.(?=\d)/g, dot) : name
  })
}

/** Only the host of a URL stays, and `dot` replaces the dots of every host: `acme(.)example`. */
export function withoutLinks(text: string, dot: string): string {
  const rewritten = rewrite(onOneLine(text), dot)
  // The conversion to the GSM alphabet can make a link, as from full-width letters.
  const converted = toGsm7(rewritten) ?? rewritten
  const again = rewrite(converted, dot)
  return again === converted ? rewritten : again
}
