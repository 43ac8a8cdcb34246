import { uploadFile } from '../../api/upload'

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

export const uploadCapture = (file: File, signal: AbortSignal, progress: (part: number) => void) =>
  uploadFile('/api/v1/replay-upload', { name: file.name.slice(-200) }, file, signal, progress)
