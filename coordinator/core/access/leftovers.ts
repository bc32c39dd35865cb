/** What to remove from a customer's mail servers when it leaves. */

type TestAddress = { kind: 'roundtrip' | 'forward'; address: string; is_shared: boolean }

/** install.sh has never accepted any other, and one such address would make it refuse the whole list. */
const isInstallable = (address: string): boolean =>
  /^[a-z0-9_][a-z0-9._-]*(\+[\w.+=-]*)?@[a-z0-9._-]+$/.test(address) && !/^root[+@]/.test(address)

/** `installer`: the command that runs install.sh. */
export function leftoversOf(
  used: readonly TestAddress[],
  fingerprints: readonly string[],
  installer: string,
) {
  const addressesWith = (isWanted: (one: TestAddress) => boolean) => [
    ...new Set(used.filter(isWanted).map(({ address }) => address)),
  ]
  const responder_addresses = addressesWith((one) => one.kind === 'roundtrip' && !one.is_shared)
  return {
    command: leaveCommand(responder_addresses.filter(isInstallable), fingerprints, installer),
    responder_addresses,
    forward_addresses: addressesWith((one) => one.kind === 'forward' && !one.is_shared),
    shared_addresses: addressesWith((one) => one.is_shared),
    reporters: fingerprints.length,
  }
}

/** The addresses come on standard input, because thousands do not fit in a command line. */
function leaveCommand(addresses: readonly string[], fingerprints: readonly string[], installer: string) {
  const options = [
    ...fingerprints.map((fingerprint) => `--reporter-fingerprint ${fingerprint}`),
    ...(addresses.length > 0 ? [`--addresses-from - <<'END'\n${addresses.join('\n')}\nEND`] : []),
  ]
  if (options.length === 0) return null
  return `${installer} --leave ${options.join(' \\\n  ')}\n`
}
