/** A provider's response may quote the request, and responses are stored, logged and shown. */
import type { ChannelForm, Destination, FieldName, OutgoingMessage, Outlets } from './channel.ts'

/** Shorter pieces would also remove parts of ordinary words. */
const pieceLengthMin = 4
/** Also matches a truncated link. */
const quotedLink = /(\/a\/|%2Fa%2F)[\w-]+/gi

export function hideSecrets(
  text: string,
  { fields }: ChannelForm,
  destination: Destination,
  { link, receiptUrl }: Pick<OutgoingMessage, 'link' | 'receiptUrl'>,
  { smtp, voice }: Outlets,
): string {
  const own = Object.entries(fields).flatMap(([name, { secret }]) =>
    secret ? (destination[name as FieldName] ?? []) : [],
  )
  const tokens = [link, receiptUrl].map((url) => url?.split('/').at(-1))
  const pieces = [...own.flatMap(piecesOf), ...tokens, smtp?.password, voice?.secret]
    .filter((piece): piece is string => piece !== undefined && piece.length >= pieceLengthMin)
    .flatMap((piece) => [piece, encodeURIComponent(piece.toWellFormed())])
    .toSorted((a, b) => b.length - a.length)
  return pieces.reduce((rest, piece) => rest.replaceAll(piece, '…'), text).replaceAll(quotedLink, '$1…')
}

/** Any part of a URL after the host may be the secret, except plain words such as `hooks`. */
function piecesOf(secret: string): string[] {
  if (!/^https?:/.test(secret)) return [secret]
  const { pathname, searchParams, password, search } = new URL(secret)
  const segments = pathname.split('/')
  const unusual = segments.filter(
    (segment, index) => index === segments.length - 1 || /\d|.{12}/.test(segment),
  )
  return [pathname + search, ...unusual, ...searchParams.values(), password]
}
