package dissect

import (
	"cmp"
	"encoding/base64"
	"fmt"
	"mime"
	"strings"

	"golang.org/x/text/encoding/unicode"
)

// These are the IDs of properties in Outlook's .msg files ([MS-OXPROPS]).
const (
	propertySubject        = "0037"
	propertyHeader         = "007d"
	propertySenderName     = "0c1a"
	propertySenderAddress  = "0c1f"
	propertyText           = "1000"
	propertyHTML           = "1013"
	propertyRecipient      = "3003"
	propertyAttachmentData = "3701"
	propertyAttachmentName = "3707"
	propertyRecipientSMTP  = "39fe"
	propertySenderSMTP     = "5d01"
)

// outlookMail holds the values of each property of a .msg file, in the order of its streams.
type outlookMail map[string][]string

// addStream keeps a stream if it is a property. Its name, in lower case, ends in the property's ID and type.
func (m outlookMail) addStream(name string, data []byte) {
	const typeUTF16 = "001f"
	tag, isProperty := strings.CutPrefix(name, "__substg1.0_")
	if !isProperty || len(tag) != 8 {
		return
	}
	id := tag[:4]
	if tag[4:] == typeUTF16 {
		// The decoder replaces invalid text, and so does not fail.
		data, _ = unicode.UTF16(unicode.LittleEndian, unicode.IgnoreBOM).NewDecoder().Bytes(data)
	}
	value := string(data)
	if id != propertyAttachmentData {
		value = strings.TrimRight(value, "\x00")
	}
	m[id] = append(m[id], value)
}

func (m outlookMail) value(id string, index int) string {
	if index >= len(m[id]) {
		return ""
	}
	return m[id][index]
}

// formatMIME rebuilds the mail as it was sent. Of two fields with one name, its reader takes the first.
func (m outlookMail) formatMIME() []byte {
	line := func(id string) string { return strings.Join(strings.Fields(m.value(id, 0)), " ") }
	out := []byte("Content-Type: multipart/mixed; boundary=part\n")
	if header := strings.TrimSpace(m.value(propertyHeader, 0)); header != "" {
		header, _, _ = strings.Cut(strings.ReplaceAll(header, "\r", ""), "\n\n")
		out = fmt.Appendln(out, header)
	}
	out = fmt.Appendf(out, "From: %s <%s>\nTo: %s\nSubject: %s\n\n",
		line(propertySenderName), cmp.Or(line(propertySenderSMTP), line(propertySenderAddress)),
		cmp.Or(line(propertyRecipientSMTP), line(propertyRecipient)), line(propertySubject))
	addPart := func(contentType, data string) {
		out = fmt.Appendf(out, "--part\nContent-Type: %s\nContent-Transfer-Encoding: base64\n\n%s\n",
			contentType, base64.StdEncoding.EncodeToString([]byte(data)))
	}
	addPart("text/plain", strings.Join(m[propertyText], "\n"))
	addPart("text/html", strings.Join(m[propertyHTML], "\n"))
	for i, name := range m[propertyAttachmentName] {
		addPart(mime.FormatMediaType("application/octet-stream", map[string]string{"name": name}), m.value(propertyAttachmentData, i))
	}
	return append(out, "--part--\n"...)
}
