/** The list of common passwords. It takes 5 MB and is rarely needed, so it is loaded on first use. */

let list: ReadonlySet<string> | undefined

export async function commonPasswords(): Promise<ReadonlySet<string>> {
  const { dictionary } = await import('@zxcvbn-ts/language-common')
  list ??= new Set(dictionary['passwords-common'])
  return list
}
