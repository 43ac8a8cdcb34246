import { language } from '../../api/client'

/** The node's limit for an uploaded capture. It must equal api.UploadBytesMax in the Go code. */
const bytesMax = 2 ** 30

// pcap in both byte orders and resolutions, pcapng, gzip, zstd (also a skippable frame), lz4
const captureMagic = /^(a1b2c3d4|d4c3b2a1|a1b23c4d|4d3cb2a1|0a0d0d0a|1f8b|28b52ffd|5.2a4d18|04224d18|02214c18)/
// zip, rar, 7z, xz, bzip2
const archiveMagic = /^(504b0304|52617221|377abcaf|fd377a58|425a68)/

/**
 * Returns why the node would refuse a file, or undefined. The file is checked before the upload, because a browser that
 * is refused during an upload may never read the response.
 */
export async function checkCaptureFile(file: Blob): Promise<'empty' | 'large' | 'archive' | 'format' | undefined> {
  if (!file.size) return 'empty'
  if (file.size > bytesMax) return 'large'
  const head = [...new Uint8Array(await file.slice(0, 4).arrayBuffer())]
    .map((b) => b.toString(16).padStart(2, '0'))
    .join('')
  if (captureMagic.test(head)) return undefined
  return archiveMagic.test(head) ? 'archive' : 'format'
}

/**
 * Uploads the file as it is read from disk, and calls `progress` with the fraction sent. It avoids fetch, which cannot
 * report upload progress. The result has the shape that the API client returns: the body is in both `data` and `error`,
 * and the status decides which applies.
 */
export const uploadCapture = (file: File, signal: AbortSignal, progress: (part: number) => void) =>
  new Promise<{ data?: unknown; error?: unknown; response: Response }>((resolve, reject) => {
    const xhr = new XMLHttpRequest()
    xhr.open('POST', `/api/v1/replay-upload?${new URLSearchParams({ name: file.name.slice(-200) })}`)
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
