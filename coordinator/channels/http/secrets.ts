/** Removes secrets from gateway responses, which may quote our request and are shown to customers. */

const secretName = /pass|pwd|secret|key|token|auth/i
/** Shorter secrets would also remove parts of ordinary words. */
const lengthMin = 4

export function withoutSecrets(settings: object): (text: string) => string {
  const isSecret = (text: string) => text.length >= lengthMin && !text.includes('{')
  const secrets = new Set(secretsIn(settings).filter(isSecret))
  const spellings = [...secrets].flatMap((secret) => [secret, encodeURIComponent(secret)])
  return (text) => spellings.reduce((rest, secret) => rest.replaceAll(secret, '…'), text)
}

function secretsIn(value: unknown, name = ''): string[] {
  if (typeof value === 'object' && value !== null) {
    return Object.entries(value).flatMap(([key, item]) => secretsIn(item, key))
  }
  if (typeof value !== 'string') return []
  // In `Bearer …` only the last word is secret.
  if (secretName.test(name)) return [value.split(' ').at(-1) ?? '']
  const [, query = value] = value.split('?', 2)
  const parameters = [...new URLSearchParams(query)].filter(([key]) => secretName.test(key))
  const login = URL.canParse(value) ? [new URL(value).password] : []
  return [...parameters.map(([, secret]) => secret), ...login]
}
