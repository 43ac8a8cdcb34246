package unpack

import (
	"bytes"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/gabriel-vasile/mimetype"

	"fengsui/internal/charset"
)

// HeadBytes is how much of a file [Detect] needs. The header of a mail can be that long.
const HeadBytes = 64 << 10

// Kind is the type of a file, as far as it decides how the file is read.
type Kind int

// These are the kinds.
const (
	Unknown    Kind = iota
	Media           // a program, a font, sound or video
	Unreadable      // it may hold text, but has no reader
	Encrypted
	Text
	WideText // in UTF-16
	Page     // HTML, or XML that is no office document
	OfficeXML
	RTF
	PDF
	Compound // the container of older Office and WPS files
	BareExcel
	Picture

	Mail
	TNEF // Outlook's winmail.dat
	Zip
	Tar
	SevenZip
	RAR
	ISO
	Gzip
	Bzip2
	XZ
	Zstd
)

// NeedsSandbox reports whether the library that walks the kind does not bound its memory.
func (k Kind) NeedsSandbox() bool { return k == SevenZip || k == RAR || k == XZ || k == Zstd }

// IsCompressed reports whether a file of the kind is one compressed stream.
func (k Kind) IsCompressed() bool { return k == Gzip || k == Bzip2 || k == XZ || k == Zstd }

// kindsByType is read-only.
var kindsByType = map[string]Kind{
	"application/zip": Zip, "application/x-tar": Tar, "application/x-7z-compressed": SevenZip, "application/vnd.rar": RAR,
	"application/gzip": Gzip, "application/x-bzip2": Bzip2, "application/x-xz": XZ, "application/zstd": Zstd,
	"application/pdf": PDF, "application/x-ole-storage": Compound, "text/rtf": RTF,

	"image/png": Picture, "image/jpeg": Picture, "image/tiff": Picture, "image/gif": Picture, "image/bmp": Picture, "image/webp": Picture,

	"application/vnd.microsoft.portable-executable": Media, "application/x-elf": Media, "application/ogg": Media,
	"application/x-shockwave-flash": Media, "application/vnd.rn-realmedia-vbr": Media, "application/vnd.ms-fontobject": Media,
	"image/x-icon": Media, "image/vnd.dwg": Media, "image/jxr": Media,

	"application/vnd.sqlite3": Unreadable, "application/x-msaccess": Unreadable, "application/vnd.apache.parquet": Unreadable,
	"application/vnd.ms-cab-compressed": Unreadable, "application/x-lz4": Unreadable, "image/jp2": Unreadable, "image/vnd.djvu": Unreadable,
	"image/avif": Unreadable, "image/heic": Unreadable, "image/heif": Unreadable,
}

// signatures holds the formats that the library does not know. It is read-only.
var signatures = []struct {
	kind     Kind
	offset   int
	prefixes []string
}{
	{TNEF, 0, []string{TNEFSignature}},
	{BareExcel, 0, []string{"\x09\x08\x08\x00", "\x09\x08\x10\x00"}},
	{Encrypted, 0, []string{"Salted__", "age-encryption.org/", "-----BEGIN PGP MESSAGE", "LUKS\xba\xbe"}},
	// These are a dump of PostgreSQL, Outlook's PST, a split ZIP, compress, WMF, JBIG2 and EMF.
	{Unreadable, 0, []string{"PGDMP", "!BDN", "PK\x07\x08", "\x1f\x9d", "\xd7\xcd\xc6\x9a", "\x97JB2"}},
	{Unreadable, 40, []string{" EMF\x00"}},
	{Media, 0, []string{"PACK\x00"}},
}

// Detect returns the kind of a file from its first [HeadBytes]. The name of a file says nothing about it.
func Detect(head []byte) Kind {
	// Some download scripts send blank lines before the file.
	head = TrimStart(head[:min(len(head), HeadBytes)])
	for _, s := range signatures {
		rest := head[min(s.offset, len(head)):]
		if slices.ContainsFunc(s.prefixes, func(prefix string) bool { return bytes.HasPrefix(rest, []byte(prefix)) }) {
			return s.kind
		}
	}
	kind := findLibraryKind(head)
	// A few letters are all the signature that some formats have, and a text may begin with them.
	isText := !isBinary(head) && (kind == Unknown || (kind == Media || kind == Picture) && head[0] < utf8.RuneSelf)
	switch {
	case bytes.HasPrefix(head, []byte("\xff\xfe")), kind == Unknown && charset.IsUTF16(head[:len(head)&^1]):
		return WideText
	case isText:
		return detectText(head)
	case kind == Unknown && isRandom(head):
		return Unreadable
	}
	return kind
}

func findLibraryKind(head []byte) Kind {
	for t := mimetype.Detect(head); t != nil; t = t.Parent() {
		if kind, ok := kindsByType[t.String()]; ok {
			return kind
		}
		if family, _, _ := strings.Cut(t.String(), "/"); family == "audio" || family == "video" || family == "font" {
			return Media
		}
	}
	return Unknown
}

func detectText(head []byte) Kind {
	const rootBytes = 4096
	hasRoot := func(root string) bool { return bytes.Contains(head[:min(len(head), rootBytes)], []byte(root)) }
	officeRoots := []string{"<?mso-application", "<w:wordDocument", "<pkg:package", "<office:document ", "<Workbook", "<ss:Workbook"}
	switch isMarkup := bytes.HasPrefix(head, []byte("<")); {
	case isMarkup && slices.ContainsFunc(officeRoots, hasRoot):
		return OfficeXML
	case isMarkup:
		return Page
	case IsMail(head):
		return Mail
	}
	return Text
}

// TrimStart removes leading white space and a byte order mark of UTF-8.
func TrimStart(data []byte) []byte {
	return bytes.TrimLeft(bytes.TrimPrefix(bytes.TrimLeft(data, " \t\r\n"), []byte("\ufeff")), " \t\r\n")
}

// isBinary takes the colour codes of a terminal and the separators of database dumps for text.
func isBinary(head []byte) bool {
	head = head[:min(len(head), 512)]
	controls := 0
	for _, c := range head {
		if (2 <= c && c < 8) || (14 <= c && c < 27) {
			controls++
		}
	}
	return bytes.IndexByte(head, 0) >= 0 || controls*32 > len(head)+32
}

// isRandom reports whether head looks compressed or encrypted in an unknown format, such as a later volume of an
// archive. Such a file could contain anything.
func isRandom(head []byte) bool {
	head = head[:min(len(head), 4096)]
	var counts [256]int
	equalPairs := 0 // In random data, one pair of bytes in 256 is equal.
	for _, c := range head {
		equalPairs += counts[c]
		counts[c]++
	}
	return len(head) >= 512 && equalPairs*200 < len(head)*(len(head)-1)/2
}
