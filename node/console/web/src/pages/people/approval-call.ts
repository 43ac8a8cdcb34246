import { language, unwrap, type Schemas } from '../../api/client'
import { download } from '../../load'
import { i18n } from '../../words'
import { translateValue } from '../../words/node'
import { formatList, formatRoles } from './people'

/**
 * An API request that the node has stored until a second person approves it. `body` is Base64, `bytes` is the length of
 * the original body, and `target` is the URL.
 */
type Call = Schemas['Call']

const bytesOf = (base64 = '') => Uint8Array.from(atob(base64), (c) => c.charCodeAt(0))
const textOf = (base64?: string) => new TextDecoder().decode(bytesOf(base64))

/** Reports whether the node has stored the complete body of a call. */
export const hasCompleteBody = (call: Call) => bytesOf(call.body).length === call.bytes

function formatField(name: string, value: unknown): string {
  if (name === 'body') return textOf(value as string).trimEnd() // the body of a policy
  if (name === 'roles') return formatRoles(value as string[])
  if (name === 'rights') return formatList((value as string[]).map((r) => translateValue('users.right', r)))
  if (name === 'kind') return translateValue('requests.policy_kind', value as string)
  // `second` lists the kinds of change that need a second person's approval.
  if (name === 'second') return formatList((value as string[]).map((m) => translateValue('users.approval_category', m)))
  return typeof value === 'string' ? value : JSON.stringify(value)
}

/**
 * Lists every field of a call, translated where possible. None is omitted, because the approver agrees to all of them.
 */
export function listCallFields(call: Call): [name: string, value: string][] {
  const text = textOf(call.body) || '{}'
  function label(name: string) {
    const isAccountRule = i18n.global.te(`users.rule_field.${name}`) // such as the minimum password length
    return translateValue(isAccountRule ? 'users.rule_field' : 'requests.field', name)
  }
  try {
    return Object.entries(JSON.parse(text) as object).map(([name, value]) => [
      label(name),
      formatField(name, value) || '—',
    ])
  } catch {
    return [[label('body'), text]] // not a valid body for the call
  }
}

/**
 * Repeats an approved call, so that the requester gets its response. A password, link or invitation in the response is
 * returned. The response to a change of one node is dropped, and any other is downloaded as a file.
 */
export async function repeatApprovedCall(call: Call): Promise<string> {
  const pendingResponse = fetch(call.target, {
    method: call.method,
    body: bytesOf(call.body),
    headers: { 'Accept-Language': language(), 'Content-Type': 'application/json' },
  })
  // `unwrap` expects a result of the API client, and throws its error. The plain response is given that shape.
  const answer = await unwrap(
    pendingResponse.then(async (response) => ({
      response,
      data: response,
      error: response.ok ? undefined : await response.json(),
    })),
  )
  const content = await answer.blob()
  // An operation on an account, such as add-user or reset-user, returns a first password or a link token.
  if (call.operation.endsWith('-user')) {
    const { password, link } = JSON.parse(await content.text()) as { password: string; link?: string }
    return link ? `${location.origin}/welcome#${link}` : password
  }
  if (call.operation.startsWith('invite')) {
    const { token, invitation } = JSON.parse(await content.text()) as { token: string; invitation?: string }
    return invitation ?? token
  }
  if (call.node) return ''
  const fileName = /filename="(.+)"/.exec(answer.headers.get('Content-Disposition') ?? '')?.[1]
  download(fileName ?? call.operation, content)
  return ''
}
