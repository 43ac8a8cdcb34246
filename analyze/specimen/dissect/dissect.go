// Package dissect takes a file apart: archives into members, mail into attachments, documents into macros and what they embed, scripts into what they have
// encoded. Of each part it tells facts of its build. What they mean is for analyze/specimen to say.
//
// It goes by bytes, not by names, and runs nothing. What is unpacked is bounded over the whole file, and a part that was not read to its end says why.
// The libraries behind it can still be made to loop or to ask for gigabytes: call it in a process that may be killed.
package dissect

import (
	"bytes"
	"errors"
	"io"
	"path"
	"slices"
	"strings"

	"fengsui/capture/file"
)

// Bounds over one file.
const (
	BytesMax    = 32 << 20 // of the file, and of each part
	unpackedMax = 128 << 20
	partsMax    = 5000
	depthMax    = 10
)

// Why a part was not read to its end.
const (
	Encrypted = "encrypted"
	Damaged   = "damaged"
	TooLarge  = "too-large"
	TooDeep   = "too-deep"
	NoReader  = "no-reader"
)

// Part is a file, or something found in one.
type Part struct {
	Name   string
	Kind   string // one of Kinds
	Type   string // in the words of file(1)
	Data   []byte
	Text   []byte // where words are to be looked for
	Facts  []string
	Unread string
	Depth  int

	job *job
}

type job struct {
	size                 int // of the file
	bytesLeft, partsLeft int // that are left
	visit                func(*Part)
}

// format is a kind of part, the beginnings of the descriptions that tell it, and its reader.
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
		{"archive", "7-zip", read7z},
		{"archive", "RAR", readRAR},
		{"archive", "POSIX tar|tar archive", readTar},
		{"archive", "ISO 9660", readISO},
		{"archive", "gzip|bzip2|XZ|Zstandard", readCompressed},
		{"archive", "Microsoft Cabinet|ARJ|ACE|LHa|MS Windows HtmlHelp|RPM|Debian binary", func(p *Part) error { p.Unread = NoReader; return nil }},
		{"shortcut", "MS Windows shortcut", readText},
	}
}

// Kinds lists what a part can be.
func Kinds() []string {
	return strings.Fields("pe elf document macro pdf archive mail shortcut text data")
}

// Facts lists what can be told of a part.
func Facts() []string {
	return strings.Fields(`false-name double-ending runnable escapes bomb encrypted carries-program
		packed writable-code odd-entry no-sections macros old-macros remote-object dde equation script starts-itself launches hidden-names`)
}

// Walk shows every part of a file to visit, each after those that it holds.
func Walk(name string, data []byte, visit func(*Part)) {
	(&Part{Name: name, Data: data, job: &job{len(data), unpackedMax, partsMax, visit}}).open()
}

func (p *Part) open() {
	read := p.identify()
	func() {
		defer func() {
			if recover() != nil { // how some libraries refuse
				p.markUnread(Damaged)
			}
		}()
		if read(p) != nil {
			p.markUnread(Damaged)
		}
	}()
	p.readAsScript()
	p.checkName()
	p.job.visit(p)
}

// readAsScript reads a container once more as text, if its name or its beginning is a script's: an interpreter passes over the marks of a PDF or an archive.
func (p *Part) readAsScript() {
	if slices.Contains([]string{"pdf", "document", "archive", "mail"}, p.Kind) &&
		(hasExtension(p.Name, scriptExtensions) || slices.Contains([]string{"#!", "<?", "<%"}, string(clampedSlice(p.Data, 0, 2)))) {
		p.addChild(Part{Name: "as a script", Kind: "text", Type: "text", Data: p.Data})
	}
}

// identify says what the part is, and how it is read.
func (p *Part) identify() (read func(*Part) error) {
	if p.Kind != "" { // its holder knows
		return readText
	}
	p.Type = file.Identify(p.Data).Description
	for _, f := range formats() {
		if slices.ContainsFunc(strings.Split(f.types, "|"), func(t string) bool { return strings.HasPrefix(p.Type, t) }) {
			p.Kind = f.kind
			return f.read
		}
	}
	head := p.Data[:min(len(p.Data), 1024)]
	switch {
	case bytes.HasPrefix(head, []byte("PK\x03\x04")):
		p.Kind, read = "archive", readZip
	case bytes.HasPrefix(head, []byte(`{\rt`)): // Word asks for no more
		p.Kind, read = "document", readRTF
	case bytes.Contains(head, []byte("%PDF-")) && bytes.Contains(p.Data, []byte("endobj")):
		p.Kind, read = "pdf", readPDF
	case isMail(p.Data):
		p.Kind, read = "mail", readMail
	case strings.Contains(p.Type, "text") || strings.Contains(p.Type, "SVG"):
		p.Kind, read = "text", readText
	default:
		p.Kind, read = "data", func(p *Part) error { p.Text = p.Data; p.carve(p.Data); return nil }
	}
	return read
}

// Worth says by its name and first bytes whether a file can carry code. Pictures, pages and styles, most of all traffic, are left alone.
func Worth(name string, head []byte) bool {
	p := Part{Data: head}
	p.identify()
	return p.Kind != "text" && p.Kind != "data" || hasExtension(name, runnableExtensions) && !hasExtension(name, ".js") ||
		bytes.HasPrefix(head, []byte("#!")) || bytes.Contains(head, []byte("<?php")) || bytes.HasPrefix(head, []byte("<%"))
}

func (p *Part) addFactIf(fact string, condition bool) {
	if condition && !slices.Contains(p.Facts, fact) {
		p.Facts = append(p.Facts, fact)
	}
}

func (p *Part) markUnread(reason string) {
	if p.addFactIf("encrypted", reason == Encrypted); p.Unread == "" {
		p.Unread = reason
	}
}

// canAddPart says whether the bounds leave room for another part inside this one.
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

// unpack reads as much as the bounds allow. What came before an error is kept: programs open damaged files, too.
func (p *Part) unpack(r io.Reader) []byte {
	limit := max(0, min(BytesMax, p.job.bytesLeft))
	data, err := io.ReadAll(io.LimitReader(r, int64(limit)+1))
	if p.job.bytesLeft -= len(data); len(data) > limit {
		p.markUnread(TooLarge)
		if (unpackedMax-p.job.bytesLeft)/200 > p.job.size && len(data) > 1<<20 {
			p.addFactIf("bomb", true)
			return data[:1<<20] // the rest is filling
		}
	} else if err != nil {
		p.markUnread(unreadReason(err))
	}
	return data
}

// addChild opens something found in this part.
func (p *Part) addChild(inner Part) {
	if len(inner.Data) == 0 || !p.canAddPart() {
		return
	}
	p.job.partsLeft--
	inner.Depth, inner.job = p.Depth+1, p.job
	inner.open()
	p.addFactIf("carries-program", inner.Kind == "pe" || inner.Kind == "elf" || slices.Contains(inner.Facts, "runnable") ||
		slices.Contains(inner.Facts, "carries-program") && inner.Kind == "archive")
}

var errDamaged = errors.New("damaged")

// Endings that a double click runs, those that an interpreter does, and those that promise something to read.
const (
	runnableExtensions = ".exe .scr .com .pif .cpl .msi .bat .cmd .ps1 .vbs .vbe .js .jse .wsf .hta .lnk .chm"
	scriptExtensions   = ".php .phtml .jsp .jspx .asp .aspx .ashx .sh .py .pl .bat .cmd .ps1 .vbs .js .wsf .hta"
	documentExtensions = ".pdf .doc .docx .xls .xlsx .ppt .pptx .wps .et .ofd .txt .jpg .jpeg .png .gif .bmp .mp4"
)

func hasExtension(name, extensions string) bool {
	return slices.Contains(strings.Fields(extensions), strings.ToLower(path.Ext(strings.TrimRight(name, " ._"))))
}

func (p *Part) checkName() {
	runs := hasExtension(p.Name, runnableExtensions)
	p.addFactIf("runnable", runs)
	p.addFactIf("false-name", strings.ContainsRune(p.Name, '\u202e') || (p.Kind == "pe" || p.Kind == "elf") && hasExtension(p.Name, documentExtensions))
	p.addFactIf("double-ending", runs && hasExtension(strings.TrimSuffix(p.Name, path.Ext(p.Name)), documentExtensions))
}
