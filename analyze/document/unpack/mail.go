package unpack

import (
	"bytes"
	"cmp"
	"encoding/base64"
	"encoding/binary"
	"fmt"
	"io"
	"iter"
	"mime"
	"mime/multipart"
	"mime/quotedprintable"
	"net/mail"
	"net/textproto"
	"net/url"
	"strings"

	htmlcharset "golang.org/x/net/html/charset"

	mailparser "fengsui/capture/proto/mime"
	"fengsui/internal/charset"
	"fengsui/internal/lazyregexp"
)

// ErrTooDeep means that the parts of a mail lie more than [MaxDepth] deep. It matches [ErrTooLarge].
var ErrTooDeep = fmt.Errorf("%w", ErrTooLarge)

var (
	// mailboxSeparator matches the line that begins each mail of a mailbox (RFC 4155).
	mailboxSeparator = lazyregexp.New(`(?m)^From \S+ +(?:Mon|Tue|Wed|Thu|Fri|Sat|Sun).*\n`)
	fieldStart       = lazyregexp.New(`^[A-Za-z][\w.-]{0,75}:`)
	// nameParameter matches a file's name, or a piece of it, in any of the ways that package mime refuses.
	nameParameter = lazyregexp.New(`(?i)\b(?:file)?name(?:\*\d+)?\*?\s*=\s*(?:[\w-]*'[\w-]*')?(?:"([^"]*)"|([^;]*))`)
)

// TrimMailPrefix removes what editors and mailboxes put in front of a mail's header. A mail whose lines end in bare
// carriage returns gets line feeds.
func TrimMailPrefix(data []byte) []byte {
	data = bytes.TrimLeft(data, "\ufeff\r\n")
	if fieldStart.Match(data[:min(len(data), 100)]) && bytes.IndexByte(data, '\n') < 0 {
		data = bytes.ReplaceAll(data, []byte("\r"), []byte("\n"))
	}
	if bytes.HasPrefix(data, []byte("From ")) {
		_, data, _ = bytes.Cut(data, []byte("\n"))
	}
	return data
}

// IsMail reports whether data begins with the header of a mail (RFC 5322), read as leniently as mail programs do.
func IsMail(data []byte) bool {
	data = TrimMailPrefix(data)
	if !fieldStart.Match(data[:min(len(data), 100)]) {
		return false
	}
	// The whole header is read, so that padding cannot make a mail pass for a text.
	header, _, _ := bytes.Cut(data, []byte("\n\n"))
	header, _, _ = bytes.Cut(header, []byte("\n\r\n"))
	m := mailparser.ReadSaved(header)
	has := func(name string) bool { return m.Field(name) != nil }
	return has("from") && (has("content-type") || has("subject") || has("received")) || has("content-type") && has("mime-version")
}

// SplitMailbox returns up to limit mails of an mbox file, the last of which holds the rest. It returns nil unless there
// are several.
func SplitMailbox(data []byte, limit int) (mails [][]byte) {
	if !bytes.HasPrefix(data, []byte("From ")) {
		return nil
	}
	separators := mailboxSeparator.FindAllStringIndex(string(data), limit)
	if len(separators) < 2 {
		return nil
	}
	start := 0
	for _, separator := range separators[1:] {
		mails = append(mails, data[start:separator[0]])
		start = separator[0]
	}
	return append(mails, data[start:])
}

// Message is a mail whose header has been read.
type Message struct {
	Header mail.Header
	body   io.Reader
}

// OpenMail reads the header of one mail.
func OpenMail(data []byte) (Message, error) {
	m, err := mail.ReadMessage(bytes.NewReader(TrimMailPrefix(data)))
	if err != nil {
		return Message{}, ErrDamaged
	}
	return Message{m.Header, m.Body}, nil
}

// DecodeField returns a field of a header as text. A malformed word stays as it is.
func DecodeField(field string) string {
	field = charset.DecodeString(field)
	decoded, _ := (&mime.WordDecoder{CharsetReader: htmlcharset.NewReaderLabel}).DecodeHeader(field)
	return cmp.Or(decoded, field)
}

// Walk yields the texts and the attachments. It can be called once.
func (m Message) Walk() iter.Seq[Member] {
	return func(yield func(Member) bool) { walkEntity(textproto.MIMEHeader(m.Header), m.body, 0, yield) }
}

// walkEntity reports whether the walk goes on.
func walkEntity(header textproto.MIMEHeader, body io.Reader, depth int, yield func(Member) bool) bool {
	// An entity without a valid type is one part, whose content shows what it is.
	mediaType, parameters, _ := mime.ParseMediaType(header.Get("Content-Type"))
	if !strings.HasPrefix(mediaType, "multipart/") {
		member := Member{Name: findFileName(header), MediaType: mediaType, Charset: parameters["charset"]}
		switch strings.ToLower(header.Get("Content-Transfer-Encoding")) {
		case "base64":
			body = base64.NewDecoder(base64.StdEncoding, body)
		case "quoted-printable":
			body = quotedprintable.NewReader(body)
		case "x-uuencode", "uuencode", "x-uue", "uue":
			if !yield(Member{Name: member.Name, Err: ErrFormat}) {
				return false
			}
		}
		member.Content = memberReader{body}
		return yield(member)
	}
	if depth >= MaxDepth {
		return yield(Member{Err: ErrTooDeep})
	}
	parts := multipart.NewReader(body, parameters["boundary"])
	if mediaType == "multipart/alternative" {
		return walkAlternatives(parts, depth, yield)
	}
	for count := 0; ; count++ {
		part, err := parts.NextRawPart()
		// Without any part, the boundary is wrong, and the content has been passed over.
		if err == io.EOF && count > 0 { //nolint:errorlint // a mail that is cut short wraps it
			return true
		}
		if err != nil {
			return yield(Member{Err: ErrDamaged})
		}
		if !walkEntity(part.Header, part, depth+1, yield) {
			return false
		}
	}
}

// walkAlternatives holds each form back until it knows whether a page follows.
func walkAlternatives(parts *multipart.Reader, depth int, yield func(Member) bool) bool {
	part, err := parts.NextRawPart()
	for err == nil {
		header := part.Header
		// The next part has the same error.
		body, _ := io.ReadAll(part)
		part, err = parts.NextRawPart()
		isFallback := err == nil && isPageOrMultipart(part.Header) && !isPageOrMultipart(header)
		goesOn := walkEntity(header, bytes.NewReader(body), depth+1, func(m Member) bool {
			m.IsFallback = m.IsFallback || isFallback
			return yield(m)
		})
		if !goesOn || err == io.EOF { //nolint:errorlint // a mail that is cut short wraps it
			return goesOn
		}
	}
	return yield(Member{Err: ErrDamaged})
}

func isPageOrMultipart(header textproto.MIMEHeader) bool {
	mediaType := strings.ToLower(header.Get("Content-Type"))
	return strings.HasPrefix(mediaType, "text/html") || strings.HasPrefix(mediaType, "multipart/")
}

// findFileName returns the name of an attachment, or "". Package mime drops a name that is not in UTF-8.
func findFileName(header textproto.MIMEHeader) string {
	for _, field := range []string{"Content-Disposition", "Content-Type"} {
		_, parameters, _ := mime.ParseMediaType(header.Get(field))
		name := cmp.Or(parameters["filename"], parameters["name"])
		if name == "" {
			for _, piece := range nameParameter.FindAllStringSubmatch(header.Get(field), -1) {
				name += piece[1] + piece[2]
			}
			unescaped, _ := url.PathUnescape(name) // It is empty if the name is not escaped in that way.
			name = cmp.Or(unescaped, name)
		}
		if name != "" {
			return DecodeField(name)
		}
	}
	return ""
}

// TNEFSignature begins a winmail.dat.
const TNEFSignature = "\x78\x9f\x3e\x22"

// walkTNEF yields the text and the attachments that Outlook has packed into winmail.dat ([MS-OXTNEF], 2.1.3).
func walkTNEF(data []byte, yield func(Member) bool) {
	const (
		// An attribute has a level, an ID, a type and a length, then its value and a checksum.
		startBytes, headBytes, checksumBytes = 6, 9, 2

		body, attachmentData, attachmentTitle, attachmentStart = 0x800c, 0x800f, 0x8010, 0x9002
	)
	var attachment *Member
	flush := func() bool {
		if attachment == nil {
			return true
		}
		if attachment.Content == nil { // It is an embedded message or object.
			attachment.Err = ErrFormat
		}
		return yield(*attachment)
	}
	rest := data[min(len(data), startBytes):]
	for len(rest) >= headBytes {
		size := uint64(binary.LittleEndian.Uint32(rest[5:]))
		if headBytes+size+checksumBytes > uint64(len(rest)) {
			break
		}
		value := cutBytes(rest, headBytes, size)
		switch id := binary.LittleEndian.Uint16(rest[1:]); {
		case id == body && !yield(Member{Content: bytes.NewReader(bytes.TrimRight(value, "\x00"))}):
			return
		case id == attachmentStart:
			if !flush() {
				return
			}
			attachment = &Member{}
		case id == attachmentTitle && attachment != nil:
			attachment.Name = charset.DecodeString(strings.TrimRight(string(value), "\x00"))
		case id == attachmentData && attachment != nil:
			attachment.Content = bytes.NewReader(value)
		}
		rest = rest[headBytes+size+checksumBytes:]
	}
	if flush() && len(bytes.TrimSpace(rest)) > 0 {
		yield(Member{Err: ErrDamaged})
	}
}
