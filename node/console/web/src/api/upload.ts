import { language } from './client'

/**
 * Uploads a file as it is read from disk, and calls `progress` with the fraction sent. It avoids fetch, which cannot
 * report upload progress. The result has the shape that the API client returns: the body is in both `data` and `error`,
 * and the status decides which applies.
 */
export const uploadFile = (
  route: string,
  query: Record<string, string>,
  file: File,
  signal: AbortSignal,
  progress: (part: number) => void,
) =>
  new Promise<{ data?: unknown; error?: unknown; response: Response }>((resolve, reject) => {
    signal.throwIfAborted()
    const xhr = new XMLHttpRequest()
    xhr.open('POST', `${route}?${new URLSearchParams(query)}`)
    xhr.setRequestHeader('Content-Type', 'application/octet-stream')
    xhr.setRequestHeader('Accept-Language', language())
    xhr.responseType = 'json'
    xhr.upload.onprogress = (e) => progress(e.loaded / file.size)
    xhr.onload = () =>
      resolve({
        data: xhr.response,
        error: xhr.response,
        response: new Response(null, { status: xhr.status, statusText: xhr.statusText }),
      })
    xhr.onerror = xhr.onabort = reject
    signal.onabort = () => xhr.abort()
    xhr.send(file)
  })
