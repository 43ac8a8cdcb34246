package scenario

import (
	"fmt"
	"hash/crc32"

	"fengsui/analyze/alert"
	"fengsui/capture/event"
	"fengsui/capture/mailsign"
)

// mailGauge triggers on every mail that reaches it, and gives the mail's signs as the reason. Only mails with the
// step's verdict reach it, so that ordinary ones create no key.
type mailGauge struct{}

func (mailGauge) add(_ *step, view *eventView) *reason {
	en, zh := view.mailSigns().Explain()
	return &reason{en: en, zh: zh, labels: map[string]string{alert.LabelMail: "signs"}}
}

// mailSigns returns the signs of the event's mail.
func (v *eventView) mailSigns() mailsign.Signs {
	if !v.hasSigns {
		v.cachedSigns = mailsign.Read(v.Event)
		v.hasSigns = true
	}
	if v.direction() != inbound {
		return v.cachedSigns.FromInside()
	}
	return v.cachedSigns
}

// mailDigest is equal for a mail on each hop to its recipient, and reveals nothing of it.
func (v *eventView) mailDigest() string {
	var text []byte
	for _, name := range []event.Name{event.EmailFromAddress, event.EmailToAddress, event.EmailSubject, event.EmailMessageID} {
		text = append(v.AppendText(text, name), 0)
	}
	return fmt.Sprintf("%08x", crc32.ChecksumIEEE(text))
}
