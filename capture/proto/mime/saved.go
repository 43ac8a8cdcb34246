package mime

import (
	"fengsui/capture/event"
	"fengsui/capture/file"
	"fengsui/capture/flow"
	"fengsui/capture/mailsign"
)

// ReadSaved parses a whole mail, such as an .eml file. It keeps the names of attachments, but not their content.
func ReadSaved(data []byte) *Mail {
	namesOnly := &file.Config{Keep: 1}
	r := NewReader(Options{File: func(name []byte) *file.File { return file.New(namesOnly, flow.ToClient, name) }})
	r.Write(data)
	r.Close()
	return r.Mail()
}

// Signs returns the signs of phishing, fraud and spam that the mail shows without its envelope.
func (m *Mail) Signs() mailsign.Signs {
	var e event.Event
	m.addFields(&e)
	return mailsign.Find(&e, m.content())
}
