package file

import (
	"bytes"
	"fmt"
	"strings"
)

// identifyCompressed identifies single-stream compression formats. A window, here and below, is a byte slice with
// methods that read integers at byte offsets. Bytes beyond its end read as zero.
func identifyCompressed(b []byte) (Type, bool) {
	w := window(b)
	switch {
	case hasPrefix(b, "\x1f\x8b"):
		return Type{"application/gzip", describeGzip(w)}, true
	case hasPrefix(b, "BZh") && w.u8(3) >= '1' && w.u8(3) <= '9':
		return Type{"application/x-bzip2", fmt.Sprintf("bzip2 compressed data, block size = %d00k", w.u8(3)-'0')}, true
	case hasPrefix(b, "\xfd7zXZ\x00"):
		text := "XZ compressed data"
		// The stream flags name the type of checksum.
		switch w.u8(7) & 0xf {
		case 1:
			text += ", checksum CRC32"
		case 4:
			text += ", checksum CRC64"
		case 10:
			text += ", checksum SHA-256"
		case 0:
			text += ", checksum NONE"
		}
		return Type{"application/x-xz", text}, true
	case hasPrefix(b, "\x28\xb5\x2f\xfd"):
		return Type{"application/zstd", "Zstandard compressed data (v0.8+), Dictionary ID: None"}, true
	case hasPrefix(b, "\x04\x22\x4d\x18"):
		return Type{"application/x-lz4", "LZ4 compressed data (v1.4+)"}, true
	case hasPrefix(b, "\x02\x21\x4c\x18"):
		return Type{"application/x-lz4", "LZ4 compressed data (v0.1-v0.9)"}, true
	// LZMA has no signature. Match the usual properties byte, and a 64-bit size whose top byte is 0 or, if the size is
	// unknown, 0xff.
	case hasPrefix(b, "\x5d\x00\x00") && len(b) > 13 && (w.u8(12) == 0xff || w.u8(12) == 0):
		return Type{"application/x-lzma", "LZMA compressed data"}, true
	}
	return Type{}, false
}

// describeGzip describes a gzip member (RFC 1952 2.3).
func describeGzip(w window) string {
	var s strings.Builder
	s.WriteString("gzip compressed data")
	const headerBytes, methodDeflate = 10, 8
	flags, at := w.u8(3), headerBytes
	if w.u8(2) != methodDeflate {
		s.WriteString(", reserved method")
	}
	// Flag 4 is FEXTRA, an extra field to skip, and flag 8 is FNAME, the original file name.
	if flags&4 != 0 {
		at += 2 + w.le16(at)
	}
	if flags&8 != 0 && at < len(w) {
		if name, _, ok := bytes.Cut(w[at:], []byte{0}); ok && len(name) < 256 {
			s.WriteString(`, was "` + printable(name) + `"`)
		}
	}
	// Byte 8 holds the extra flags, and byte 9 the operating system.
	switch w.u8(8) {
	case 2:
		s.WriteString(", max compression")
	case 4:
		s.WriteString(", max speed")
	}
	switch w.u8(9) {
	case 0:
		s.WriteString(", from FAT filesystem (MS-DOS, OS/2, NT)")
	case 3:
		s.WriteString(", from Unix")
	case 10:
		s.WriteString(", from NTFS filesystem (NT)")
	case 11:
		s.WriteString(", from NTFS filesystem (NT)")
	}
	return s.String()
}

// printable replaces control characters and invalid UTF-8 with dots, for use in a description.
func printable(b []byte) string {
	return strings.Map(func(r rune) rune {
		if r < ' ' || r == 0x7f || r == 0xfffd {
			return '.'
		}
		return r
	}, string(b))
}

// identifyArchive identifies archive formats whose description includes a version or contents.
func identifyArchive(b []byte) (Type, bool) {
	w := window(b)
	switch {
	case hasPrefix(b, "Rar!\x1a\x07\x00"):
		return Type{"application/x-rar", "RAR archive data, v4" + describeRAROS(w)}, true
	case hasPrefix(b, "Rar!\x1a\x07\x01\x00"):
		return Type{"application/x-rar", "RAR archive data, v5"}, true
	case hasPrefix(b, "7z\xbc\xaf\x27\x1c"):
		return Type{
			"application/x-7z-compressed",
			fmt.Sprintf("7-zip archive data, version %d.%d", w.u8(6), w.u8(7)),
		}, true
	// A cabinet's header has its size at offset 8, and the number of files at 28.
	case hasPrefix(b, "MSCF\x00\x00\x00\x00"):
		return Type{
			"application/vnd.ms-cab-compressed",
			fmt.Sprintf("Microsoft Cabinet archive data, %d bytes, %d file%s", w.le32(8), w.le16(28),
				pluralSuffix(w.le16(28))),
		}, true
	case hasPrefix(b, "ISc("):
		return Type{"application/x-installshield", "InstallShield CAB"}, true
	case hasPrefix(b, "L\x00\x00\x00\x01\x14\x02\x00\x00\x00\x00\x00\xc0\x00\x00\x00\x00\x00\x00\x46"):
		return Type{"application/x-ms-shortcut", describeShortcut(w)}, true
	case hasPrefix(b, "SQLite format 3\x00"):
		return Type{"application/vnd.sqlite3", "SQLite 3.x database"}, true
	}
	return Type{}, false
}

func pluralSuffix(n int) string {
	if n == 1 {
		return ""
	}
	return "s"
}

func describeRAROS(w window) string {
	// The archive header is followed by the first file header, which has the host OS at offset 15.
	const signatureBytes, archiveHeaderBytes = 7, 13
	at := signatureBytes + archiveHeaderBytes
	// 0x74 is the block type of a file header.
	if w.u8(at+2) != 0x74 {
		return ""
	}
	switch w.u8(at + 15) {
	case 0:
		return ", os: MS-DOS"
	case 1:
		return ", os: OS/2"
	case 2:
		return ", os: Win32"
	case 3:
		return ", os: Unix"
	}
	return ""
}

// describeShortcut describes a Windows shortcut ([MS-SHLLINK] 2.1).
func describeShortcut(w window) string {
	s := "MS Windows shortcut"
	for i, flagText := range []string{
		"Item id list present", "Points to a file or directory", "Has Description string", "Has Relative path",
		"Has Working directory", "Has command line arguments", "Icon number=0",
	} {
		// The link flags are at offset 20. The texts describe them from the lowest bit up.
		if w.le32(20)&(1<<i) != 0 {
			s += ", " + flagText
		}
	}
	return s
}

// identifyZip identifies ZIP archives, and the document and program formats that are based on ZIP.
func identifyZip(b []byte) (Type, bool) {
	w := window(b)
	switch {
	case hasPrefix(b, "PK\x05\x06"):
		return Type{"application/zip", "Zip archive data (empty)"}, true
	case hasPrefix(b, "PK00PK\x03\x04"):
		return Type{"application/zip", "ZIP archive data, at least v2.0 to extract"}, true
	case !hasPrefix(b, "PK\x03\x04"):
		return Type{}, false
	}
	names := zipNames(w)
	if t, ok := identifyZipDocument(w, names); ok {
		return t, true
	}
	// The local header has the required version, in tenths, at offset 4, and the compression method at 8.
	version := w.u8(4)
	method := map[int]string{
		0:  "store",
		6:  "implode",
		8:  "deflate",
		9:  "deflate64",
		12: "bzip2",
		14: "lzma",
		93: "zstd",
		95: "xz",
		99: "AES encrypted",
	}[w.le16(8)]
	text := fmt.Sprintf("Zip archive data, at least v%d.%d to extract", version/10, version%10)
	if method != "" {
		text += ", compression method=" + method
	}
	return Type{"application/zip", text}, true
}

// zipNames returns the names of up to 64 members whose local headers are within w.
func zipNames(w window) []string {
	var names []string
	for at := 0; len(names) < 64 && w.hasAt(at, "PK\x03\x04"); {
		// A local header has 30 bytes, with the flags at offset 6 and the compressed size at 18. The name and the extra
		// field follow it.
		nameLen := w.le16(at + 26)
		extraLen := w.le16(at + 28)
		if at+30+nameLen > len(w) {
			break
		}
		names = append(names, string(w[at+30:at+30+nameLen]))
		body := at + 30 + nameLen + extraLen
		// Unless flag 8 is set, the header has the size of the data.
		if w.le16(at+6)&8 == 0 {
			at = body + int(w.le32(at+18))
			continue
		}
		// The size follows the data, so search for the next header.
		if body >= len(w) {
			break
		}
		i := bytes.Index(w[body:], []byte("PK\x03\x04"))
		if i < 0 {
			break
		}
		at = body + i
	}
	return names
}

// identifyZipDocument identifies a format that is based on ZIP by names, the names of the archive's first members.
func identifyZipDocument(w window, names []string) (Type, bool) {
	const office = "application/vnd.openxmlformats-officedocument."
	// In OpenDocument and EPUB files, the first member holds the MIME type, uncompressed.
	if len(names) > 0 && names[0] == "mimetype" {
		n := int(w.le32(18))               // the size of its data
		at := 30 + w.le16(26) + w.le16(28) // after its header, name and extra field
		if n > 0 && n < 100 && at+n <= len(w) {
			return identifyOpenDocument(string(w[at : at+n]))
		}
	}
	hasMacros := false
	for _, n := range names {
		if strings.HasSuffix(n, "vbaProject.bin") {
			hasMacros = true
		}
	}
	macroSuffix := ""
	if hasMacros {
		macroSuffix = ", with macros"
	}
	// Office Open XML files typically begin with one of these members. This is the fallback if no member shows the
	// exact format.
	startsLikeOOXML := len(names) > 0 &&
		(names[0] == "[Content_Types].xml" || names[0] == "_rels/.rels" || names[0] == "docProps/app.xml" ||
			names[0] == "mimetype")
	for i, n := range names {
		switch {
		case strings.HasPrefix(n, "word/"):
			return Type{office + "wordprocessingml.document", "Microsoft Word 2007+" + macroSuffix}, true
		case strings.HasPrefix(n, "xl/"):
			return Type{office + "spreadsheetml.sheet", "Microsoft Excel 2007+" + macroSuffix}, true
		case strings.HasPrefix(n, "ppt/"):
			return Type{office + "presentationml.presentation", "Microsoft PowerPoint 2007+" + macroSuffix}, true
		case n == "AndroidManifest.xml":
			return Type{
				"application/vnd.android.package-archive", "Android package (APK), with AndroidManifest.xml",
			}, true
		// A JAR has its manifest among the first two members, or the marker 0xCAFE in the extra field of the first.
		case n == "META-INF/MANIFEST.MF" && i < 2,
			strings.HasPrefix(n, "META-INF/") && i == 0 && hasJARMarker(w):
			// An APK has such a manifest too. It is identified when the loop reaches its Android manifest.
			if !containsName(names, "AndroidManifest.xml") {
				return Type{"application/java-archive", "Java archive data (JAR)"}, true
			}
		case strings.HasPrefix(n, "Payload/") && strings.HasSuffix(n, ".app/"):
			return Type{"application/x-ios-app", "iOS App Zip archive data"}, true
		}
	}
	if startsLikeOOXML {
		return Type{"application/octet-stream", "Microsoft OOXML" + macroSuffix}, true
	}
	return Type{}, false
}

// hasJARMarker reports whether the extra field of a ZIP file's first member is just the marker 0xCAFE.
func hasJARMarker(w window) bool {
	const localHeaderBytes = 30
	nameLen, extraLen := w.le16(26), w.le16(28)
	return extraLen == 4 && w.hasAt(localHeaderBytes+nameLen, "\xfe\xca")
}

func containsName(names []string, name string) bool {
	for _, n := range names {
		if n == name {
			return true
		}
	}
	return false
}

func identifyOpenDocument(mime string) (Type, bool) {
	const prefix = "application/vnd.oasis.opendocument."
	if mime == "application/epub+zip" {
		return Type{mime, "EPUB document"}, true
	}
	kind, ok := strings.CutPrefix(mime, prefix)
	if !ok {
		return Type{}, false
	}
	name := map[string]string{
		"text":                 "Text",
		"spreadsheet":          "Spreadsheet",
		"presentation":         "Presentation",
		"graphics":             "Drawing",
		"formula":              "Formula",
		"chart":                "Chart",
		"database":             "Database",
		"text-template":        "Text Template",
		"spreadsheet-template": "Spreadsheet Template",
	}[kind]
	if name == "" {
		return Type{"application/zip", "OpenDocument"}, true
	}
	return Type{mime, "OpenDocument " + name}, true
}

// identifyOLE2 identifies OLE2 compound files ([MS-CFB]). The names in the file's directory show which program wrote
// it.
func identifyOLE2(b []byte) (Type, bool) {
	if !hasPrefix(b, "\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1") {
		return Type{}, false
	}
	const text = "Composite Document File V2 Document"
	macroSuffix := ""
	hasVBAStorage := bytes.Contains(b, toUTF16LE("VBA")) && bytes.Contains(b, toUTF16LE("PROJECT"))
	if hasVBAStorage || bytes.Contains(b, toUTF16LE("_VBA_PROJECT")) {
		macroSuffix = ", with macros"
	}
	for _, k := range [...]struct{ entry, mime, name string }{
		{"WordDocument", "application/msword", "Microsoft Word"},
		{"Workbook", "application/vnd.ms-excel", "Microsoft Excel"},
		{"PowerPoint Document", "application/vnd.ms-powerpoint", "Microsoft PowerPoint"},
		{"VisioDocument", "application/vnd.visio", "Microsoft Visio"},
		{"__properties_version1.0", "application/vnd.ms-outlook", "Microsoft Outlook Message"},
		{"EncryptedPackage", "application/encrypted", "encrypted Microsoft OOXML"},
		{"EquationNative", "application/x-ole-storage", "Microsoft Equation"},
	} {
		if bytes.Contains(b, toUTF16LE(k.entry)) {
			return Type{k.mime, text + ", Little Endian, Name of Creating Application: " + k.name + macroSuffix}, true
		}
	}
	// The table names of an MSI installer are encoded, so look for its class ID, which is in the root entry.
	if bytes.Contains(b, []byte("\x84\x10\x0c\x00\x00\x00\x00\x00\xc0\x00\x00\x00\x00\x00\x00\x46")) {
		return Type{"application/x-msi", text + ", Little Endian, MSI Installer"}, true
	}
	// "Book" is the name of the workbook stream in Excel 5 and 95.
	if bytes.Contains(b, toUTF16LE("Book")) {
		return Type{
			"application/vnd.ms-excel",
			text + ", Little Endian, Name of Creating Application: Microsoft Excel" + macroSuffix,
		}, true
	}
	return Type{"application/x-ole-storage", text + ", Little Endian" + macroSuffix}, true
}

// toUTF16LE encodes ASCII text as UTF-16LE.
func toUTF16LE(s string) []byte {
	out := make([]byte, 0, 2*len(s))
	for i := range len(s) {
		out = append(out, s[i], 0)
	}
	return out
}
