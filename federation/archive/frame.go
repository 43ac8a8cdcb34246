package archive

import "github.com/klauspost/compress/zstd"

// FrameBytesMin is the least content of a frame that a block takes as it is. Smaller batches gain much from being compressed together.
const FrameBytesMin = blockBytes / 4

// Takes tells whether AddFrame accepts a zstd frame that the caller knows to decompress to size bytes.
func (b *Build) Takes(frame []byte, size int) bool {
	return !b.run.Plain && size >= FrameBytesMin && len(frame) < size && isOneFrame(frame, size)
}

// isOneFrame checks the framing (RFC 8878 §3.1.1). A decoder overlooks a few bytes behind a last frame, but in a block they would spoil the next.
func isOneFrame(frame []byte, size int) bool {
	var h zstd.Header
	if h.Decode(frame) != nil || h.Skippable || !h.SingleSegment || h.HasCheckSum || h.DictionaryID != 0 || h.FrameContentSize != uint64(size) {
		return false
	}
	const rleBlock = 1 // a type of block
	for at := h.HeaderSize; at+3 <= len(frame); {
		header := int(frame[at]) | int(frame[at+1])<<8 | int(frame[at+2])<<16
		length := header >> 3
		if header>>1&3 == rleBlock {
			length = 1
		}
		if at += 3 + length; header&1 == 1 {
			return at == len(frame)
		}
	}
	return false
}
