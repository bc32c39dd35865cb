/** Most browsers also name their ancestors, so the first match decides. */
const browsers = { Edge: /Edg\w*\//, Firefox: /Firefox|FxiOS/, Chrome: /Chrome|CriOS/, Safari: /Safari/ }
const systems = {
  iPhone: /iPhone/,
  iPad: /iPad/,
  Android: /Android/,
  Windows: /Windows/,
  macOS: /Macintosh/,
  ChromeOS: /CrOS/,
  Linux: /Linux/,
}

/** Just enough of a User-Agent to tell sessions apart, such as "Safari on iPhone". */
export function browserName(userAgent = ''): string | null {
  const start = userAgent.slice(0, 300)
  const names = [browsers, systems].flatMap(
    (patterns) => Object.entries(patterns).find(([, pattern]) => pattern.test(start))?.[0] ?? [],
  )
  return names.join(' on ') || null
}
