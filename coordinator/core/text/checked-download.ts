/**
 * Commands that use a download only if it has the SHA-256 in the command. Those for sh are one line without
 * ": " or " #", so that they need no quotes in YAML.
 */
import { shellWord } from '../../../common/host/shell.ts'

/** `path` is below the public URL. `sha256` is undefined if the file is not built. */
export type CheckedFile = { publicUrl: string; path: string; sha256: string | undefined }

const damaged = 'The download is damaged, or Mailscout was upgraded. Copy a new command.'
const notBuilt = 'This file is not built yet. Whoever runs Mailscout can fix that. Then copy a new command.'

/**
 * The steps in `use` find the file in $installer, and the public URL in $1. `name` becomes $0.
 *
 * A shell of its own keeps `exit` from closing the user's. The file stays in a variable, so it needs no
 * writable folder, and nobody can replace it after the check. After a failure, it asks again for the
 * headers, which the download itself cannot keep without a file.
 */
export function checkedDownload(
  { publicUrl, path, sha256 }: CheckedFile,
  use: readonly string[],
  name = 'sh',
): string {
  const steps = [
    `from=$1/${path}`,
    'get="wget -nv -t3 -O-" ask="wget -qS -t1 -T20 -O/dev/null"',
    // FreeBSD comes with neither curl nor wget.
    '[ -x /usr/bin/fetch ] && get="fetch -qo-"',
    'command -v curl >/dev/null && get="curl -fsSL --retry 3" ask="curl -sLD- -m20 -o/dev/null"',
    'got() { $ask "$from" 2>&1 | grep -iE "^ *(HTTP/|location|content-type.*html)" | ' +
      'tr -cs "[:graph:]" " "; }',
    'stop() { [ -z "$answer" ] || printf "%s\\n" "$from answers $answer" >&2; echo "$1" >&2; exit 1; }',
    'installer=$($get "$from") || ' +
      '{ answer=$(got); stop "Cannot download from $1. After a certificate error, check the clock."; }',
    'sum=$(printf "%s\\n" "$installer" | { sha256sum || openssl dgst -sha256 || shasum -a 256; } ' +
      '2>/dev/null) || stop "Install sha256sum or openssl first."',
    `echo "$sum" | grep -q ${sha256} || { answer=$(got); case $answer in ` +
      '*ocation*|*html*) stop "That is not the installer. Check the proxy, and copy a new command."' +
      `;; *) stop "${damaged}";; esac; }`,
    ...use,
  ]
  const script = sha256 === undefined ? `echo "${notBuilt}" >&2; exit 1` : steps.join('; ')
  return `sh -c '${script}' ${name} ${shellWord(publicUrl)}`
}

/** A step for `use`. It makes a new file, so it follows no link that another user has left in /tmp. */
export const saveAs = (path: string): string =>
  `rm -f ${path} && (set -C; printf "%s\\n" "$installer" >${path})`

export const downloadedName = (path: string): string => `${path}.download`

/**
 * Gives a file that was saved under `downloadedName` its real name, without which no later command finds it.
 * Node does the check, because then cmd and PowerShell take the same command.
 */
export function checkOnWindows(node: string, path: string, sha256: string | undefined): string {
  const steps = [
    'const [, to, from, sha256] = process.argv, data = fs.readFileSync(from)',
    "if (require('crypto').createHash('sha256').update(data).digest('hex') === sha256) " +
      'fs.writeFileSync(to, data)',
    `else { console.error('${damaged} If it is a web page, check the proxy.'); process.exit(1) }`,
  ]
  if (sha256 === undefined) return `echo ${notBuilt}`
  return `${node} -e "${steps.join('; ')}" ${path} ${downloadedName(path)} ${sha256}`
}
