package archive

import "github.com/klauspost/compress/zstd"

// FrameBytesMin is the minimum decompressed size of a zstd frame that is copied into an archive block without being
// recompressed. Smaller frames are not accepted, because their data compresses much better together with other data.
const FrameBytesMin = blockBytes / 4

// AcceptsFrame reports whether AddFrame would accept a zstd frame. The caller must know that the frame decompresses to
// size bytes. No frame is accepted if compression is disabled (Plain).
func (b *Build) AcceptsFrame(frame []byte, size int) bool {
	return !b.run.Plain && size >= FrameBytesMin && len(frame) < size && isOneFrame(frame, size)
}

// isOneFrame reports whether frame is exactly one zstd frame (RFC 8878 §3.1.1) that declares size bytes of content.
// Trailing bytes must be ruled out. A decoder ignores a few of them after the last frame, but inside an archive block
// they would corrupt the next frame.
func isOneFrame(frame []byte, size int) bool {
	var h zstd.Header
	if h.Decode(frame) != nil || h.Skippable || !h.SingleSegment || h.HasCheckSum || h.DictionaryID != 0 ||
		h.FrameContentSize != uint64(size) {
		return false
	}
	const rleBlock = 1 // zstd block type: one repeated byte
	for at := h.HeaderSize; at+3 <= len(frame); {
		// A zstd block has a 3-byte little-endian header. Bit 0 marks the last block, bits 1 and 2 are the type, and
		// the rest is the size.
		header := int(frame[at]) | int(frame[at+1])<<8 | int(frame[at+2])<<16
		length := header >> 3
		if header>>1&3 == rleBlock {
			length = 1
		}
		at += 3 + length
		if header&1 == 1 {
			return at == len(frame)
		}
	}
	return false
}
