/** Node's options for a probe. With V8's defaults, its heap grows with the memory of the machine. */
export const probeFlags = ['--max-semi-space-size=2', '--heap-growing-percent=50']
