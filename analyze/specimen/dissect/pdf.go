package dissect

import (
	"bytes"
	"encoding/ascii85"
	"encoding/hex"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/klauspost/compress/flate"
)

// readPDF reads a PDF sequentially rather than by its cross-references, because viewers repair those and so attackers
// break them. p is the file, which may be nested in another. The files embedded in it become its child parts.
func readPDF(p *Part) error {
	var text []byte
	rest := p.Data
	for n := 1; len(rest) > 0 && p.canAddPart(); n++ {
		var before, data []byte
		before, data, rest = nextStream(rest)
		// Record any active content, such as scripts, in the objects before the stream.
		p.scanPDFNames(before)
		text = append(text, before...)
		// The stream's own dictionary follows the last obj keyword. Scan it again to get only the stream's names.
		dictionaryStart := max(0, bytes.LastIndex(before, []byte(" obj")))
		names := p.scanPDFNames(before[dictionaryStart:])
		isImage := slices.Contains(names, "Image") && slices.Contains(names, "Width")
		// Length1 is a key of embedded font programs.
		isFont := slices.Contains(names, "Length1")
		// Skip images and fonts, unless the stream also claims to hold PDF objects (ObjStm) or an embedded file.
		if (isImage || isFont) && !slices.Contains(names, "ObjStm") && !slices.Contains(names, "EmbeddedFile") {
			continue
		}
		// The line end before the endstream keyword is not part of an unencoded stream's data.
		if !slices.Contains(names, "Filter") {
			data = bytes.TrimSuffix(bytes.TrimSuffix(data, []byte("\n")), []byte("\r"))
		}
		data = p.applyPDFFilters(names, data)
		switch {
		case slices.Contains(names, "ObjStm"):
			p.scanPDFNames(data)
		// Worth reports from the first bytes whether the stream is a file that can carry code. A stream has no file
		// name.
		case slices.Contains(names, "EmbeddedFile") || Worth("", data[:min(len(data), 1024)]):
			p.addChild(Part{Name: fmt.Sprint("stream ", n), Data: data})
			continue
		}
		bytesLeft := max(0, BytesMax-len(text))
		text = append(text, data[:min(len(data), bytesLeft)]...)
	}
	// p.Text is the text that is searched later. Set it only if the PDF has active content.
	if slices.Contains(p.Facts, "script") || slices.Contains(p.Facts, "launches") {
		p.Text = text
	}
	return nil
}

// nextStream splits b at a stream keyword that follows a dictionary. The word may also occur elsewhere, such as in a
// title.
func nextStream(b []byte) (before, data, rest []byte) {
	for from := 0; ; from += len("stream") {
		at := bytes.Index(b[from:], []byte("stream"))
		if at < 0 {
			return b, nil, nil
		}
		from += at
		if bytes.HasSuffix(bytes.TrimRight(b[:from], " \t\r\n"), []byte(">>")) {
			data, rest, _ = bytes.Cut(bytes.TrimLeft(b[from+len("stream"):], "\r\n"), []byte("endstream"))
			return b[:from], data, rest
		}
	}
}

// scanPDFNames looks for PDF names in b that indicate active content, and records each as a fact (a structural
// property) of p. It returns up to the first 1000 names.
func (p *Part) scanPDFNames(b []byte) (names []string) {
	_, b, _ = bytes.Cut(b, []byte("/"))
	for rawName := range bytes.SplitSeq(b, []byte("/")) {
		if end := bytes.IndexAny(rawName, " \t\r\n\f\x00()<>[]{}%"); end >= 0 {
			rawName = rawName[:end]
		}
		// Decode #xx escapes, which can disguise a name such as /J#53.
		pieces := strings.Split(string(rawName[:min(len(rawName), 64)]), "#")
		name := pieces[0]
		for _, piece := range pieces[1:] {
			c, _ := hex.DecodeString(piece[:min(2, len(piece))])
			name += string(c) + piece[2*len(c):]
		}
		if len(names) < 1000 {
			names = append(names, name)
		}
		switch name {
		case "JS":
			p.addFactIf("script", true)
		case "OpenAction", "AA":
			p.addFactIf("starts-itself", true)
		case "Launch":
			p.addFactIf("launches", true)
		case "Encrypt":
			p.Unread = Encrypted // replaces any earlier reason, since encrypted streams look damaged
		case "JavaScript", "EmbeddedFile":
			// These names are no fact in themselves. They count only if they are disguised, which is checked below.
		default:
			continue
		}
		// The name is one of those listed above. It is disguised if it was written with escapes.
		p.addFactIf("hidden-names", len(pieces) > 1)
	}
	return names
}

// applyPDFFilters decodes a stream with the filters among names, in order. For a filter that is not supported, it
// records in p.Unread that the part was not read completely.
func (p *Part) applyPDFFilters(names []string, data []byte) []byte {
	for _, name := range names {
		switch name {
		case "FlateDecode", "Fl":
			if len(data) > 2 {
				// Skip zlib's two-byte header and ignore its checksum, which no viewer checks.
				data = p.unpack(flate.NewReader(bytes.NewReader(clampedSlice(data, 2, math.MaxInt))))
			}
		case "ASCIIHexDecode", "AHx":
			data = unhex(data)
		case "ASCII85Decode", "A85":
			data, _, _ = bytes.Cut(data, []byte("~>"))
			data = p.unpack(ascii85.NewDecoder(bytes.NewReader(data)))
		case "LZWDecode", "RunLengthDecode":
			p.markUnread(NoReader)
		}
	}
	return data
}
