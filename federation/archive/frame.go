package archive

import "github.com/klauspost/compress/zstd"

// FrameBytesMin is the minimum decompressed size of a frame that is stored in a block unchanged. Smaller batches
// compress much better together.
const FrameBytesMin = blockBytes / 4

// AcceptsFrame reports whether AddFrame would accept a zstd frame. The caller must know that the frame decompresses to
// size bytes.
func (b *Build) AcceptsFrame(frame []byte, size int) bool {
	return !b.run.Plain && size >= FrameBytesMin && len(frame) < size && isOneFrame(frame, size)
}

// isOneFrame reports whether frame is exactly one zstd frame (RFC 8878 §3.1.1). A decoder ignores a few trailing bytes
// after the last frame, but inside a block they would corrupt the next frame.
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
