package mime

import (
	"net/mail"
	"strings"

	"fengsui/capture/event"
	"fengsui/capture/mailsign"
)

// Event adds the mail's fields to an event, and the tags of package mailsign if the mail is unwanted.
func (m *Mail) Event(e *event.Event) {
	m.addFields(e)
	mailsign.Mark(e, m.content())
}

func (m *Mail) addFields(e *event.Event) {
	e.Strs(event.EmailFromAddress, m.addresses("from"))
	e.Strs(event.EmailToAddress, m.addresses("to"))
	e.Strs(event.EmailCcAddress, m.addresses("cc"))
	e.Strs(event.EmailReplyToAddress, m.addresses("reply-to"))
	e.Str(event.EmailSubject, m.fieldText("subject"))
	e.Str(event.EmailMessageID, m.fieldText("message-id"))
	e.Str(event.EmailXMailer, m.fieldText("x-mailer"))
	if date := m.fieldText("date"); date != "" {
		e.Str(event.EmailDate, date)
		if at, err := mail.ParseDate(date); err == nil {
			e.At(event.EmailOriginationTimestamp, at)
		}
	}
	e.Strs(event.EmailAttachmentsFileName, toStrings(m.Attachments))
	e.Strs(event.EmailURL, toStrings(m.URLs))
	e.Bytes(event.EmailBodyMD5, m.BodyMD5)
	e.Uint(event.EmailBytes, m.Size)
	switch {
	// The mail has ended, and no bytes are missing.
	case m.Over && !m.Lost:
		e.Str(event.EmailStatus, "PARSE_DONE")
	case m.HeaderDone:
		e.Str(event.EmailStatus, "BODY_STARTED")
	default:
		e.Str(event.EmailStatus, "HEADER_STARTED")
	}
}

func (m *Mail) fieldText(name string) string {
	if f := m.Field(name); f != nil {
		return f.Text()
	}
	return ""
}

// addresses splits a field into addresses, at commas outside quotes and parenthesized comments.
func (m *Mail) addresses(name string) []string {
	var list []string
	s := m.fieldText(name)
	quoted := false
	commentDepth := 0
	from := 0
	for i := 0; i < len(s); i++ {
		switch c := s[i]; {
		case c == '\\':
			i++
		case c == '"':
			quoted = !quoted
		case quoted:
		case c == '(':
			commentDepth++
		case c == ')' && commentDepth > 0:
			commentDepth--
		case c == ',' && commentDepth == 0:
			list = appendTrimmed(list, s[from:i])
			from = i + 1
		}
	}
	return appendTrimmed(list, s[from:])
}

func appendTrimmed(list []string, s string) []string {
	s = strings.TrimSpace(s)
	if s != "" {
		list = append(list, s)
	}
	return list
}

func toStrings(list [][]byte) []string {
	out := make([]string, len(list))
	for i, b := range list {
		out[i] = string(b)
	}
	return out
}
