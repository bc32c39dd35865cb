/** Without a trailing slash. The error's message completes the sentence "NAME …". */
export function parsePublicUrl(text: string): string {
  if (URL.canParse(text) && /^https?:$/.test(new URL(text).protocol))
    return new URL(text).href.replace(/\/+$/, '')
  throw new Error(`must be an http:// or https:// address, not ${JSON.stringify(text)}`)
}

/** Also accepts what people tend to paste: a bare host name, or the URL of a dashboard page. */
export function readPublicUrl(text: string): string {
  const url = new URL(parsePublicUrl(text.includes('://') ? text : `https://${text}`))
  if (url.username + url.password !== '') throw new Error('must not contain a user name or password')
  return parsePublicUrl(url.origin + url.pathname.replace(/\/index\.html$/, ''))
}
