import { Problem, type Schemas } from '../../api/client'

// Browsers of the last two years convert these options and responses from and to JSON themselves, but those on government computers are older.

const bytes = (text: string) =>
  Uint8Array.from(atob(text.replaceAll('-', '+').replaceAll('_', '/')), (c) => c.charCodeAt(0))
const text = (raw: ArrayBuffer) =>
  btoa(String.fromCharCode(...new Uint8Array(raw)))
    .replaceAll('+', '-')
    .replaceAll('/', '_')
    .replaceAll('=', '')
const keys = (list: { id: string }[] = []) => list.map(({ id }) => ({ type: 'public-key' as const, id: bytes(id) }))

/** Browsers bind a passkey to a host name, never to an address. */
export const passkeysWork = 'PublicKeyCredential' in window && !/^[\d.]+$|:/.test(location.hostname)

async function answer(challenge: string, asking: Promise<Credential | null>): Promise<Schemas['PasskeyAnswer']> {
  const made = (await asking.catch(() => null)) as PublicKeyCredential | null
  if (!made) throw new Problem('denied', '', 'device')
  const parts = made.response as unknown as Record<string, ArrayBuffer | undefined>
  const response = Object.fromEntries(
    ['clientDataJSON', 'attestationObject', 'authenticatorData', 'signature'].map((name) => [
      name,
      parts[name] && text(parts[name]),
    ]),
  )
  return { challenge, credential: JSON.stringify({ id: made.id, rawId: made.id, type: made.type, response }) }
}

/** Asks an authenticator to create a passkey. */
export function makePasskey({ id, options }: Schemas['Challenge']) {
  const { rp, user, challenge, pubKeyCredParams, excludeCredentials, timeout } =
    options as PublicKeyCredentialCreationOptionsJSON
  const publicKey = {
    rp,
    pubKeyCredParams,
    timeout,
    user: { ...user, id: bytes(user.id) },
    challenge: bytes(challenge),
    excludeCredentials: keys(excludeCredentials),
  }
  return answer(id, navigator.credentials.create({ publicKey }))
}

/** Asks an authenticator to sign with a passkey. */
export function showPasskey({ id, options }: Schemas['Challenge']) {
  const { rpId, challenge, allowCredentials, timeout } = options as PublicKeyCredentialRequestOptionsJSON
  return answer(
    id,
    navigator.credentials.get({
      publicKey: { rpId, timeout, challenge: bytes(challenge), allowCredentials: keys(allowCredentials) },
    }),
  )
}
