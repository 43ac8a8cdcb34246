package mime

import (
	"strings"

	"fengsui/capture/event"
	"fengsui/capture/mailsign"
	"fengsui/internal/strutil"
)

const (
	excerptsMax         = 32
	excerptBytesMax     = 96 << 10 // of all texts of one mail
	textBytesMax        = 48 << 10 // of one text, so that a long plain text leaves room for its HTML twin
	archiveEndsBytesMax = 2 << 10  // of each end of an archive, where the names of its files are
)

// beginExcerpt starts to keep the current part, if it can show signs of phishing.
func (r *Reader) beginExcerpt(name, contentType []byte) {
	part := mailsign.Part{
		Name:      string(name),
		MediaType: mainValue(contentType),
		Charset:   strings.ToLower(string(parameter(contentType, "charset"))),
		IsNested:  r.depth > 0,
	}
	r.isArchive = mailsign.IsArchive(part.Name)
	isWanted := r.isText && len(name) == 0 || r.isArchive || mailsign.IsWebPage(part.Name)
	if isWanted && len(r.mail.excerpts) < excerptsMax {
		r.excerpt = &part
		r.mail.excerpts = append(r.mail.excerpts, r.excerpt)
	}
}

// extendExcerpt adds decoded content to the excerpt of the current part.
func (r *Reader) extendExcerpt(b []byte) {
	part := r.excerpt
	switch {
	case part == nil:
	case r.isArchive:
		part.Data = append(part.Data, b...)
		// The middle is cut out only now and then, so that few bytes are moved.
		if len(part.Data) > 4*archiveEndsBytesMax {
			part.Data = append(part.Data[:archiveEndsBytesMax], part.Data[len(part.Data)-archiveEndsBytesMax:]...)
		}
	default:
		b = b[:min(len(b), textBytesMax-len(part.Data), excerptBytesMax-r.mail.excerptBytes)]
		part.Data = append(part.Data, b...)
		r.mail.excerptBytes += len(b)
	}
}

func (m *Mail) content() mailsign.Content {
	content := mailsign.Content{Header: m.fieldTexts, IsLoginRefused: m.IsLoginRefused}
	for i := range m.Fields {
		content.FieldNames = append(content.FieldNames, strings.ToLower(string(m.Fields[i].Name)))
	}
	for _, part := range m.excerpts {
		content.Parts = append(content.Parts, *part)
	}
	return content
}

func (m *Mail) fieldTexts(name string) (texts []string) {
	for i := range m.Fields {
		if strutil.EqualFold(m.Fields[i].Name, name) {
			texts = append(texts, m.Fields[i].Text())
		}
	}
	return texts
}

// ChooseMail returns the mail that the one event of several mails describes: the most harmful one, or else the first.
// user is the owner of their mailbox.
func ChooseMail(mails []*Mail, user []byte) *Mail {
	chosen := mails[0]
	if len(mails) == 1 {
		return chosen
	}
	for _, m := range mails {
		var e event.Event
		e.Bytes(event.UserName, user)
		m.Event(&e)
		switch mailsign.Read(&e).Verdict() {
		case mailsign.Phishing, mailsign.Fraud, mailsign.Program:
			return m
		case mailsign.Spam:
			chosen = m
		}
	}
	return chosen
}
