/** The settings in a worker process or another thread, which gets plain data from the main thread. */
import { readProxies } from '../../common/http/proxies.ts'
import { createAddressPolicy } from '../../common/smtp/address-policy.ts'
import { createGateways } from '../channels/sms/gateways/config.ts'
import { InstallationSettings, type SettingsOptions } from './installation-settings.ts'

type Options = Omit<SettingsOptions, 'network' | 'cacheFile' | 'createGateways'> & {
  proxyVariables: Parameters<typeof readProxies>[0]
  /** The output of the console gateway. */
  write: (text: string) => void
}

export function detachedSettings({ proxyVariables, write, ...options }: Options): InstallationSettings {
  const network = {
    proxies: readProxies(proxyVariables),
    targets: createAddressPolicy(options.environment.destination_networks ?? []),
  }
  return new InstallationSettings({
    ...options,
    network,
    cacheFile: null,
    createGateways: (gateways, fingerprint) =>
      createGateways(
        gateways,
        { runtime: options.runtime, network, write, isDemo: options.environment.is_demo },
        fingerprint,
      ),
  })
}
