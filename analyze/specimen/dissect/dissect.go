// Package dissect splits a file into parts: archives into members, mail into attachments, documents into macros and
// embedded objects, and scripts into their encoded content. It reports structural facts about each part, which
// analyze/specimen interprets.
//
// It identifies formats by content rather than by name, and executes nothing. The amount unpacked is limited over the
// whole file, and a part that was not read completely gives the reason. The underlying libraries can still be made to
// loop or to allocate gigabytes, so call it in a process that may be killed.
package dissect

import (
	"bytes"
	"io"
	"path"
	"slices"
	"strings"

	"fengsui/analyze/document/unpack"
	"fengsui/capture/file"
	"fengsui/capture/mailsign"
	"fengsui/internal/lazyregexp"
)

// Limits for one file.
const (
	BytesMax    = 32 << 20 // of the file, and of each part
	unpackedMax = 128 << 20
	partsMax    = 5000
	depthMax    = unpack.MaxDepth
)

// Reasons why a part was not read completely.
const (
	Encrypted = "encrypted"
	Damaged   = "damaged"
	TooLarge  = "too-large"
	TooDeep   = "too-deep"
	NoReader  = "no-reader"
)

// Part is a file, or an item nested in one.
type Part struct {
	Name string
	Kind string // one of Kinds
	Type string // as file(1) describes it
	Data []byte
	Text []byte // the text in which to search for words
	// Facts holds the names of the structural properties that were found; see the function Facts.
	Facts []string
	// Unread is the reason why the part was not read completely, or "".
	Unread string
	Depth  int
	// MailSigns holds the signs of phishing, fraud and spam, if the part is a mail.
	MailSigns mailsign.Signs

	job *job
	// isResource is set inside a document or a program, whose own data has no format that anybody would open.
	isResource bool
}

// job holds the state that all parts of one file share: the remaining limits, and the callback.
type job struct {
	fileSize             int // in bytes
	bytesLeft, partsLeft int
	onPart               func(*Part)
}

// format describes a file format. kind is the kind of part, and read is its reader. types lists, separated by "|", the
// prefixes of the file(1) descriptions that identify the format.
type format struct {
	kind, types string
	read        func(*Part) error
}

func formats() []format {
	return []format{
		{"pe", "PE32|PE |MS-DOS executable", readPE},
		{"elf", "ELF", readELF},
		{"document", "Composite Document", readOLE},
		{"document", "Rich Text", readRTF},
		{"pdf", "PDF", readPDF},
		{"archive", "7-zip", newArchiveReader(unpack.SevenZip)},
		{"archive", "RAR", newArchiveReader(unpack.RAR)},
		{"archive", "POSIX tar|tar archive", newArchiveReader(unpack.Tar)},
		{"archive", "ISO 9660", newArchiveReader(unpack.ISO)},
		{"archive", "gzip|bzip2|XZ|Zstandard", newArchiveReader(unpack.Unknown)},
		{
			"archive",
			"Microsoft Cabinet|ARJ|ACE|LHa|MS Windows HtmlHelp|RPM|Debian binary",
			func(p *Part) error { p.Unread = NoReader; return nil },
		},
		{"shortcut", "MS Windows shortcut", readText},
	}
}

// Kinds lists the kinds of parts.
func Kinds() []string {
	return strings.Fields("pe elf document macro pdf archive mail shortcut text data")
}

// Facts lists the facts that can be reported about a part. Each is the label of a suspicious property. Most are set
// with addFactIf by the reader of the format concerned. The less obvious labels are these:
//   - false-name, double-ending, runnable: the name is deceptive, or a double click runs the part (see checkName).
//   - escapes: a member of an archive would be extracted outside the target directory.
//   - odd-entry: a Windows program's entry point is not in an executable section.
//   - old-macros: a spreadsheet has an Excel 4 macro sheet.
//   - equation: a document has an Equation Editor object.
//   - script, launches: a PDF has JavaScript, or a Launch action.
//   - starts-itself: a PDF has an automatic action, or an RTF file loads an object as soon as it is opened.
//   - hidden-names: a PDF disguises the name of such active content with escape sequences.
//   - mail-phishing, mail-fraud, mail-program, mail-spam: the verdict of package mailsign on a mail.
//   - request-call: PHP code lets a request choose the function that it calls, or feeds it to a renamed system().
func Facts() []string {
	return strings.Fields(`false-name double-ending runnable escapes bomb encrypted carries-program
		packed writable-code odd-entry no-sections macros old-macros remote-object dde equation script starts-itself launches hidden-names
		mail-phishing mail-fraud mail-program mail-spam request-call`)
}

// Walk calls onPart for every part of a file, in post-order.
func Walk(name string, data []byte, onPart func(*Part)) {
	root := &Part{
		Name: name,
		Data: data,
		job:  &job{fileSize: len(data), bytesLeft: unpackedMax, partsLeft: partsMax, onPart: onPart},
	}
	root.analyze()
}

// runReader calls read, and marks the part as damaged if read fails or panics.
func (p *Part) runReader(read func(*Part) error) {
	defer func() {
		if recover() != nil { // some libraries panic on invalid input
			p.markUnread(Damaged)
		}
	}()
	if read(p) != nil {
		p.markUnread(Damaged)
	}
}

// analyze identifies and reads the part, including the parts inside it, and then passes it to the callback.
func (p *Part) analyze() {
	p.runReader(p.identify())
	p.readAsScript()
	p.addFactIf("request-call", hasRequestCall(p.Text))
	p.checkName()
	p.job.onPart(p)
}

// readAsScript also reads a PDF, document, archive or mail as text, if its name or its first bytes are those of a
// script. A file can be both, because an interpreter ignores the markers of the other format.
func (p *Part) readAsScript() {
	if !slices.Contains([]string{"pdf", "document", "archive", "mail"}, p.Kind) {
		return
	}
	beginsAsScript := slices.Contains([]string{"#!", "<?", "<%"}, string(clampedSlice(p.Data, 0, 2)))
	if hasExtension(p.Name, scriptExtensions) || beginsAsScript {
		p.addChild(Part{Name: "as a script", Kind: "text", Type: "text", Data: p.Data})
	}
}

// identify sets the part's kind and type, and returns its reader.
func (p *Part) identify() (read func(*Part) error) {
	if p.Kind != "" { // the containing part has already set the kind, and such parts are text
		return readText
	}
	p.Type = file.Identify(p.Data).Description
	for _, f := range formats() {
		if slices.ContainsFunc(strings.Split(f.types, "|"), func(t string) bool {
			return strings.HasPrefix(p.Type, t)
		}) {
			p.Kind = f.kind
			return f.read
		}
	}
	head := p.Data[:min(len(p.Data), 1024)]
	switch {
	case bytes.HasPrefix(head, []byte("PK\x03\x04")):
		p.Kind = "archive"
		read = readZip
	case bytes.HasPrefix(head, []byte(`{\rt`)): // Word checks only this prefix
		p.Kind = "document"
		read = readRTF
	case bytes.Contains(head, []byte("%PDF-")) && bytes.Contains(p.Data, []byte("endobj")):
		p.Kind = "pdf"
		read = readPDF
	case bytes.HasPrefix(head, []byte(unpack.TNEFSignature)):
		p.Kind = "archive"
		read = newArchiveReader(unpack.TNEF)
	case unpack.IsMail(p.Data):
		p.Kind = "mail"
		read = readMail
	case strings.Contains(p.Type, "text") || strings.Contains(p.Type, "SVG"):
		p.Kind = "text"
		read = readText
	default:
		// carve opens any program or archive that is embedded in the data.
		read = func(p *Part) error {
			p.Text = p.Data
			p.carve(p.Data)
			if p.mayBePacked() {
				p.markUnread(NoReader)
			}
			return nil
		}
		p.Kind = "data"
	}
	return read
}

// mayBePacked reports whether data without a reader may hold files or code that a search for words cannot see.
func (p *Part) mayBePacked() bool {
	const minPackedBytes = 32
	if p.Type == "data" {
		return !p.isResource && len(p.Data) >= minPackedBytes
	}
	return unopenedType.MatchString(p.Type)
}

// unopenedType matches the descriptions of containers.
var unopenedType = lazyregexp.New(`(?i)compress|archive|filesystem|disk image`)

// Worth reports whether a file is worth analyzing because it can carry code. It decides from the name and the first
// bytes. Images, web pages and style sheets, which make up most traffic, are skipped.
func Worth(name string, firstBytes []byte) bool {
	p := Part{Data: firstBytes}
	p.identify()
	if p.Kind != "text" && p.Kind != "data" {
		return true
	}
	// A double click runs a .js file too, but scripts of web pages have the same extension and are skipped.
	if hasExtension(name, runnableExtensions) && !hasExtension(name, ".js") {
		return true
	}
	// Otherwise only a script with an interpreter line, or a server-side page, qualifies.
	return bytes.HasPrefix(firstBytes, []byte("#!")) || bytes.Contains(firstBytes, []byte("<?php")) ||
		bytes.HasPrefix(firstBytes, []byte("<%"))
}

func (p *Part) addFactIf(fact string, condition bool) {
	if condition && !slices.Contains(p.Facts, fact) {
		p.Facts = append(p.Facts, fact)
	}
}

func (p *Part) markUnread(reason string) {
	p.addFactIf("encrypted", reason == Encrypted)
	if p.Unread == "" {
		p.Unread = reason
	}
}

// canAddPart reports whether the limits allow another part inside this one. If not, it marks the part as unread.
func (p *Part) canAddPart() bool {
	switch {
	case p.Depth >= depthMax:
		p.markUnread(TooDeep)
		p.addFactIf("bomb", true)
	case p.job.bytesLeft <= 0 || p.job.partsLeft <= 0:
		p.markUnread(TooLarge)
	default:
		return true
	}
	return false
}

// unpack reads as much as the limits allow. It keeps the data read before an error, because a user's programs may open
// a damaged file too.
func (p *Part) unpack(r io.Reader) []byte {
	limit := max(0, min(BytesMax, p.job.bytesLeft))
	data, err := io.ReadAll(io.LimitReader(r, int64(limit)+1))
	p.job.bytesLeft -= len(data)
	if len(data) > limit {
		p.markUnread(TooLarge)
		// The file is a decompression bomb if it has unpacked to over 200 times its size in total, and to over 1 MiB in
		// this part.
		totalUnpacked := unpackedMax - p.job.bytesLeft
		if totalUnpacked/200 > p.job.fileSize && len(data) > 1<<20 {
			p.addFactIf("bomb", true)
			return data[:1<<20] // keep only the start; the rest of a bomb is padding
		}
	} else if err != nil {
		p.markUnread(findUnreadReason(err))
	}
	return data
}

// addChild analyzes a part that was found inside this one. This part gets the fact "carries-program" if the child is a
// program, or an archive that contains one.
func (p *Part) addChild(child Part) {
	if len(child.Data) == 0 || !p.canAddPart() {
		return
	}
	p.job.partsLeft--
	child.Depth = p.Depth + 1
	child.job = p.job
	child.isResource = p.isResource || p.Kind != "archive" && p.Kind != "mail"
	child.analyze()
	isProgram := child.Kind == "pe" || child.Kind == "elf" || slices.Contains(child.Facts, "runnable")
	isArchiveWithProgram := child.Kind == "archive" && slices.Contains(child.Facts, "carries-program")
	p.addFactIf("carries-program", isProgram || isArchiveWithProgram)
}

// File extensions that a double click runs, that an interpreter runs, and that suggest a harmless document.
const (
	runnableExtensions = ".exe .scr .com .pif .cpl .msi .bat .cmd .ps1 .vbs .vbe .js .jse .wsf .hta .lnk .chm"
	scriptExtensions   = ".php .phtml .jsp .jspx .asp .aspx .ashx .sh .py .pl .bat .cmd .ps1 .vbs .js .wsf .hta"
	documentExtensions = ".pdf .doc .docx .xls .xlsx .ppt .pptx .wps .et .ofd .txt .jpg .jpeg .png .gif .bmp .mp4"
)

// hasExtension reports whether name has one of the space-separated extensions. It ignores case, and any trailing
// spaces, dots and underscores.
func hasExtension(name, extensions string) bool {
	return slices.Contains(strings.Fields(extensions), strings.ToLower(path.Ext(strings.TrimRight(name, " ._"))))
}

// checkName adds the facts that follow from the part's name. "false-name" means that the name has a right-to-left
// override (U+202E), or gives a program the extension of a document. "double-ending" means a name such as
// report.pdf.exe.
func (p *Part) checkName() {
	runs := hasExtension(p.Name, runnableExtensions)
	p.addFactIf("runnable", runs)
	disguisedProgram := (p.Kind == "pe" || p.Kind == "elf") && hasExtension(p.Name, documentExtensions)
	p.addFactIf("false-name", strings.ContainsRune(p.Name, '\u202e') || disguisedProgram)
	p.addFactIf("double-ending", runs && hasExtension(strings.TrimSuffix(p.Name, path.Ext(p.Name)), documentExtensions))
}
