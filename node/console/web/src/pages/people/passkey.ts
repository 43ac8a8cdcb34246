import { Problem, type Schemas } from '../../api/client'

// This file converts WebAuthn options from JSON, and responses to JSON. Recent browsers can do that themselves, but the
// browsers on government computers are older.

const fromBase64Url = (text: string) =>
  Uint8Array.from(atob(text.replaceAll('-', '+').replaceAll('_', '/')), (c) => c.charCodeAt(0))
const toBase64Url = (raw: ArrayBuffer) =>
  btoa(String.fromCharCode(...new Uint8Array(raw)))
    .replaceAll('+', '-')
    .replaceAll('/', '_')
    .replaceAll('=', '')
const toDescriptors = (list: { id: string }[] = []) =>
  list.map(({ id }) => ({ type: 'public-key' as const, id: fromBase64Url(id) }))

/** Browsers bind a passkey to a host name, so passkeys are unavailable if the URL has an IPv4 or IPv6 address. */
export const passkeysSupported = 'PublicKeyCredential' in window && !/^[\d.]+$|:/.test(location.hostname)

/** Waits for the authenticator, and encodes its response for the server. */
async function encodeAnswer(
  challengeId: string,
  pendingCredential: Promise<Credential | null>,
): Promise<Schemas['PasskeyAnswer']> {
  const credential = (await pendingCredential.catch(() => null)) as PublicKeyCredential | null
  // The hint 'device' selects the message that the authenticator did not respond or the user cancelled.
  if (!credential) throw new Problem('denied', '', 'device')
  const parts = credential.response as unknown as Record<string, ArrayBuffer | undefined>
  const response = Object.fromEntries(
    ['clientDataJSON', 'attestationObject', 'authenticatorData', 'signature'].map((name) => [
      name,
      parts[name] && toBase64Url(parts[name]),
    ]),
  )
  return {
    challenge: challengeId,
    credential: JSON.stringify({ id: credential.id, rawId: credential.id, type: credential.type, response }),
  }
}

/** Asks an authenticator to create a passkey. */
export function createPasskey({ id, options }: Schemas['Challenge']) {
  const { rp, user, challenge, pubKeyCredParams, excludeCredentials, timeout } =
    options as PublicKeyCredentialCreationOptionsJSON
  const publicKey = {
    rp,
    pubKeyCredParams,
    timeout,
    user: { ...user, id: fromBase64Url(user.id) },
    challenge: fromBase64Url(challenge),
    excludeCredentials: toDescriptors(excludeCredentials),
  }
  return encodeAnswer(id, navigator.credentials.create({ publicKey }))
}

/** Asks an authenticator to sign with a passkey. */
export function signWithPasskey({ id, options }: Schemas['Challenge']) {
  const { rpId, challenge, allowCredentials, timeout } = options as PublicKeyCredentialRequestOptionsJSON
  return encodeAnswer(
    id,
    navigator.credentials.get({
      publicKey: {
        rpId,
        timeout,
        challenge: fromBase64Url(challenge),
        allowCredentials: toDescriptors(allowCredentials),
      },
    }),
  )
}
