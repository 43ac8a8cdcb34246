package enrich

import (
	"bufio"
	"bytes"
	"fmt"
	"io"
	"os"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/klauspost/compress/gzip"

	"fengsui/analyze/document/usertext"
	"fengsui/capture/place"
	"fengsui/internal/lazyregexp"
)

const (
	decodedBytesMax    = 256 << 20 // limit for a file that must be decoded in memory
	encodingProbeBytes = 1 << 20
)

func readAsUTF8(r io.Reader) ([]byte, error) {
	raw, err := io.ReadAll(io.LimitReader(r, decodedBytesMax+1))
	if err != nil {
		return nil, err
	}
	if len(raw) > decodedBytesMax {
		return nil, fmt.Errorf("larger than %d MiB", decodedBytesMax>>20)
	}
	text, _, err := usertext.Decode(raw)
	return text, err
}

// readLines reads a text file in any common encoding. A line that has non-ASCII characters, commas or semicolons may
// have been typed with other punctuation than the parsers expect, so it is passed through normalize. Line numbers are
// preserved.
func readLines(path string, normalize func(string) string) (string, error) {
	file, err := os.Open(path)
	if err != nil {
		return "", err
	}
	defer func() { _ = file.Close() }() // read-only file
	text, err := readAsUTF8(file)
	if err != nil {
		return "", fmt.Errorf("%s: %w", path, err)
	}
	var b strings.Builder
	for line := range strings.Lines(string(text)) {
		if strings.ContainsFunc(line, func(r rune) bool { return r > unicode.MaxASCII || r == ',' || r == ';' }) {
			line = normalize(strings.TrimSuffix(line, "\n")) + "\n"
		}
		b.WriteString(line)
	}
	return b.String(), nil
}

// addressToASCII converts full-width characters to ASCII, including the Chinese full stop that an input method types
// for a dot.
func addressToASCII(s string) string { return strings.ReplaceAll(usertext.Fold(s), "。", ".") }

// firstWord splits a line after its first word, at any Unicode space. It skips leading spaces and invisible format
// characters (category Cf), such as a byte order mark.
func firstWord(line string) (word, rest string) {
	line = strings.TrimLeftFunc(line, func(r rune) bool { return unicode.IsSpace(r) || unicode.Is(unicode.Cf, r) })
	if at := strings.IndexFunc(line, unicode.IsSpace); at >= 0 {
		return line[:at], strings.TrimSpace(line[at:])
	}
	return line, ""
}

// normalizeZoneLine normalizes a line of the zones file, which holds the name of a network zone followed by its
// addresses. It converts full-width characters to ASCII, except in the name. A comment line that starts with a
// full-width "#" becomes empty.
func normalizeZoneLine(line string) string {
	name, rest := firstWord(line)
	if strings.HasPrefix(name, "＃") {
		return ""
	}
	return name + " " + addressToASCII(rest)
}

var (
	assetKey    = lazyregexp.New(`(?:^|[\p{Zs}\t，；、,;]+)(name|unit|owner)[=＝]`)
	assetQuoted = lazyregexp.New(`=“([^“”"]*)”(\s|$)`)
)

// normalizeAssetLine normalizes a line of the assets file, which holds an address followed by key=value pairs. It
// converts the full-width characters of a Chinese keyboard to ASCII, in the address and in the punctuation around the
// values. The values are unchanged.
func normalizeAssetLine(line string) string {
	address, rest := firstWord(line)
	// Put one space before each key and an ASCII "=" after it, and then straighten the quotes around values.
	rest = strings.TrimSpace(assetKey.ReplaceAllString(rest, " $1="))
	rest = assetQuoted.ReplaceAllString(rest, `="$1"$2`)
	return addressToASCII(address) + " " + rest
}

// openGeolocationTable reads the geolocation database that the setting places_file names. The file may be very large,
// so it is decoded in memory only if it is small or its beginning is not plain UTF-8.
func openGeolocationTable(path string) (*place.Table, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, fmt.Errorf("read the geolocation database: %w", err)
	}
	defer func() { _ = file.Close() }() // read-only file
	in := bufio.NewReaderSize(file, encodingProbeBytes)
	// The file may be compressed with gzip.
	if magic, _ := in.Peek(2); bytes.Equal(magic, []byte{0x1f, 0x8b}) {
		unpacked, err := gzip.NewReader(in)
		if err != nil {
			return nil, fmt.Errorf("unpack %s: %w", path, err)
		}
		in = bufio.NewReaderSize(unpacked, encodingProbeBytes)
	}
	head, _ := in.Peek(encodingProbeBytes) // a read error recurs at the next read
	// Stream a large file if its first complete lines are plain UTF-8. A zero byte would indicate UTF-16. place.Open
	// opens the file again, and handles gzip itself.
	if len(head) == encodingProbeBytes {
		head = head[:bytes.LastIndexByte(head, '\n')+1]
		if len(head) > 0 && utf8.Valid(head) && bytes.IndexByte(head, 0) < 0 {
			return place.Open(path)
		}
	}
	text, err := readAsUTF8(in)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	table, err := place.Read(bytes.NewReader(text))
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return table, nil
}
