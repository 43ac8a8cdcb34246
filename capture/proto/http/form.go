package http

import (
	"bytes"

	"fengsui/capture/file"
	"fengsui/capture/flow"
	"fengsui/internal/strutil"
)

// formStage is the state of the multipart parser.
type formStage uint8

const (
	inPreamble formStage = iota
	atBoundary           // after a boundary, before the end of its line
	inPartHead
	inPart
	inEpilogue
)

const (
	boundaryMax = 256  // bytes of a boundary; the standard's limit is 70
	partHeadMax = 8192 // bytes of a part's header
	partsMax    = 1024 // maximum number of files that are extracted from one form
)

// form parses a multipart body incrementally (RFC 7578). Parts with a file name become files. Like servers, it accepts
// multipart types other than form-data too.
type form struct {
	body         *body
	boundary     []byte // with the leading "--"
	stage        formStage
	carry        []byte // bytes that may belong to an incomplete boundary or header
	file         *file.File
	awaitingData bool // the part has a file name but no byte yet
	// bytes of this part or of the preamble have been consumed, so a boundary must now follow a line end
	pastPartStart bool
}

const multipart = "multipart/"

// newForm returns the parser for a body with the given Content-Type. It returns nil if the type is not multipart or is
// multipart/byteranges. It also returns nil, and records an anomaly, if the type has no valid boundary.
func newForm(parent *body, contentType []byte) *form {
	mediaType, rest := nextParameter(contentType)
	if len(mediaType) < len(multipart) || !strutil.EqualFold(mediaType[:len(multipart)], multipart) ||
		strutil.EqualFold(mediaType, "multipart/byteranges") {
		return nil
	}
	for len(rest) > 0 {
		var item []byte
		item, rest = nextParameter(rest)
		key, value, ok := bytes.Cut(item, []byte{'='})
		if !ok || !strutil.EqualFold(bytes.TrimSpace(key), "boundary") {
			continue
		}
		boundary := unquote(bytes.TrimSpace(value))
		if len(boundary) == 0 || len(boundary) > boundaryMax {
			break
		}
		return &form{body: parent, boundary: append([]byte("--"), boundary...)}
	}
	parent.tx.Anomaly("multipart_generic_error")
	return nil
}

// write consumes the next bytes. Each byte is scanned a bounded number of times, because the carried-over data is
// shorter than a boundary, or is a header within its limit.
func (f *form) write(b []byte) {
	if len(f.carry) > 0 {
		b = append(f.carry, b...)
		f.carry = nil
	}
	for len(b) > 0 {
		n := f.step(b)
		if n == 0 {
			f.carry = bytes.Clone(b)
			return
		}
		b = b[n:]
	}
}

// step consumes the bytes of the current stage and returns their number. Zero means that more input is needed.
func (f *form) step(b []byte) int {
	switch f.stage {
	case inPreamble, inPart:
		i := f.findBoundary(b)
		if i < 0 {
			n := max(0, len(b)-len(f.boundary)-1) // hold back a possible partial boundary and its line end
			f.pastPartStart = f.pastPartStart || n > 0
			f.writePartData(b[:n])
			return n
		}
		f.pastPartStart = false
		f.writePartData(trimLineEnd(b[:i]))
		f.endPart()
		f.stage = atBoundary
		return i + len(f.boundary)
	case atBoundary:
		if len(b) < 2 {
			return 0
		}
		if hasPrefix(b, "--") {
			f.stage = inEpilogue
			return 2
		}
		i := bytes.IndexByte(b, '\n')
		if i < 0 {
			// The boundary line is too long. Discard the input up to the next boundary, as in the preamble.
			if len(b) > boundaryMax {
				f.body.tx.Anomaly("multipart_generic_error")
				f.stage = inPreamble
				return len(b)
			}
			return 0
		}
		f.stage = inPartHead
		return i + 1
	case inPartHead:
		n := headersEnd(b, 0)
		if n < 0 {
			// The header is too long. Treat the rest as the data of a part without a file, which is discarded.
			if len(b) > partHeadMax {
				f.body.tx.Anomaly("multipart_invalid_header")
				f.stage = inPart
				return len(b)
			}
			return 0
		}
		f.beginPart(b[:n])
		f.stage = inPart
		return n
	}
	return len(b) // the epilogue, after the final boundary, is discarded
}

// findBoundary returns the offset of the first boundary that begins a line, or -1 if there is none.
func (f *form) findBoundary(b []byte) int {
	at := 0
	for {
		i := bytes.Index(b[at:], f.boundary)
		if i < 0 {
			return -1
		}
		i += at
		startsPart := i == 0 && !f.pastPartStart
		followsLineEnd := i > 0 && b[i-1] == '\n'
		if startsPart || followsLineEnd {
			return i
		}
		at = i + 1
	}
}

func trimLineEnd(b []byte) []byte {
	b = bytes.TrimSuffix(b, []byte("\n"))
	return bytes.TrimSuffix(b, []byte("\r"))
}

// beginPart reads a part's header.
func (f *form) beginPart(head []byte) {
	hasDisposition := false
	for len(head) > 0 {
		var line []byte
		line, head = nextLine(head)
		if len(line) == 0 {
			continue
		}
		name, value, ok := bytes.Cut(line, []byte{':'})
		if !ok {
			f.body.tx.Anomaly("multipart_invalid_header")
			continue
		}
		if !strutil.EqualFold(bytes.TrimSpace(name), "content-disposition") {
			continue
		}
		hasDisposition = true
		if fileName := DispositionName(value); len(fileName) > 0 && len(f.body.tx.files[flow.ToServer]) < partsMax {
			// flagLongName records an anomaly if the name is too long, and returns the name unchanged.
			f.file = f.body.parserCtx.NewFile(f.body.dir, f.body.tx.flagLongName(fileName))
			f.body.tx.addFile(f.body.dir, f.file)
			f.awaitingData = true
		}
	}
	if !hasDisposition {
		f.body.tx.Anomaly("multipart_invalid_header")
	}
}

func (f *form) writePartData(b []byte) {
	if f.stage == inPart && f.file != nil && len(b) > 0 {
		f.awaitingData = false
		f.file.Write(b)
	}
}

func (f *form) endPart() {
	if f.file == nil {
		return
	}
	if f.awaitingData {
		f.body.tx.Anomaly("multipart_no_filedata")
	}
	f.file.Close()
	f.file = nil
	f.awaitingData = false
}

// gap records n missing bytes. Inside a part, the part receives the carried-over bytes and then the gap. Anywhere else,
// the parser discards the input up to the next boundary, as in the preamble.
func (f *form) gap(n int64) {
	if f.stage == inPart {
		f.writePartData(f.carry)
		if f.file != nil {
			f.file.Gap(n)
		}
	} else {
		f.stage = inPreamble
	}
	f.carry = nil
}

// end finishes the form. complete is true if the whole body has arrived.
func (f *form) end(complete bool) {
	if f.stage == inPart {
		f.writePartData(f.carry)
	}
	f.carry = nil
	if f.stage != inEpilogue && complete {
		f.body.tx.Anomaly("multipart_generic_error")
	}
	if f.file != nil {
		f.file.Abort()
		f.file = nil
	}
}
