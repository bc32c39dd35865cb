/** `get API key` becomes `getApiKey`, and `incident.opened` becomes `incidentOpened`. */
export const camelCase = (words: string): string =>
  words.toLowerCase().replaceAll(/[ ._-](.)/g, (_, letter: string) => letter.toUpperCase())

export const pascalCase = (words: string): string => camelCase(` ${words}`)
