package wire

const (
	// BlobBytesMax caps the size of a blob, which is a large file that is transferred between sites.
	BlobBytesMax = 512 << 20
	// BlobPieceBytes is the size of a blob's pieces, on the wire and on disk. An interrupted transfer loses at most one
	// piece.
	BlobPieceBytes = 64 << 10
)

// Check implements Message. It validates a request for a blob from a given offset on.
func (w *BlobWant) Check() error {
	if w.GetOffset() < 0 || w.GetOffset() > w.GetSize() || w.GetSize() > BlobBytesMax {
		return malformed("offset", "%d of %d bytes; a blob has at most %d", w.GetOffset(), w.GetSize(), BlobBytesMax)
	}
	return checkLen("digest", w.GetDigest(), DigestBytes)
}

// Check implements Message. A piece holds either data or, in End, the reason why no more data follows.
func (p *BlobPiece) Check() error {
	if p.GetEnd() != nil {
		return inField("end", p.End.Check())
	}
	return checkMax("data: bytes", len(p.GetData()), BlobPieceBytes)
}
