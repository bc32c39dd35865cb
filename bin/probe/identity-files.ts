/** By this hash, the installer recognizes a command that is pasted again. */
export const tokenHashFile = 'enrolled-with'

/** What enrolling reads and writes in DATA_DIR. */
export const identityFiles = ['keys', 'identity.json', 'former-root-keys', tokenHashFile]
