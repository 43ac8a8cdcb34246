package wef

import (
	"bytes"
	"encoding/xml"
	"errors"
	"io"
	"strings"

	"golang.org/x/text/encoding/unicode"
)

// WS-Management actions that the collector handles or sends.
const (
	actionEnumerate     = "http://schemas.xmlsoap.org/ws/2004/09/enumeration/Enumerate"
	actionEvents        = "http://schemas.dmtf.org/wbem/wsman/1/wsman/Events"
	actionHeartbeat     = "http://schemas.dmtf.org/wbem/wsman/1/wsman/Heartbeat"
	actionDroppedEvents = "http://schemas.dmtf.org/wbem/wsman/1/wsman/DroppedEvents"
	actionAck           = "http://schemas.dmtf.org/wbem/wsman/1/wsman/Ack"
)

// envelope holds the parts of a host's SOAP message that the collector uses.
type envelope struct {
	Action   string `xml:"Header>Action"`
	Message  string `xml:"Header>MessageID"`
	Bookmark struct {
		XML string `xml:",innerxml"`
	} `xml:"Header>Bookmark"`
	Events []string `xml:"Body>Events>Event"`
}

// parse reads a message in UTF-16, as Windows writes it, or in UTF-8.
func parse(body []byte) (e envelope, err error) {
	if bytes.HasPrefix(body, []byte("\xff\xfe")) || bytes.HasPrefix(body, []byte("<\x00")) {
		body, err = unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewDecoder().Bytes(body)
		if err != nil {
			return e, err
		}
	}
	// Events may contain characters that XML forbids. Rejecting them would make the host resend the same batch forever.
	d := xml.NewDecoder(bytes.NewReader(bytes.Map(func(r rune) rune {
		isForbiddenControl := r < ' ' && r != '\t' && r != '\n' && r != '\r'
		isNonCharacter := r == 0xfffe || r == 0xffff
		if isForbiddenControl || isNonCharacter {
			return '\ufffd'
		}
		return r
	}, body)))
	// The text is UTF-8 by now, whichever encoding its XML declaration names.
	d.CharsetReader = func(_ string, r io.Reader) (io.Reader, error) { return r, nil }
	if err = d.Decode(&e); err == nil && e.Action == "" {
		err = errors.New("the message names no action")
	}
	e.Action = strings.TrimSpace(e.Action)
	return e, err
}

// maxAccountName is the length to which Windows truncates a computer's name in the name of its account.
const maxAccountName = 15

// isFromHost reports whether an event names host as its computer. host is a DNS name or the principal of a computer,
// such as pc1$@example.org. Either name may lack its domain.
func isFromHost(event, host string) bool {
	system, _, _ := strings.Cut(event, "</System>")
	_, rest, _ := strings.Cut(system, "<Computer>")
	computer, _, _ := strings.Cut(strings.ToLower(rest), "</computer>")
	if account, realm, isPrincipal := strings.Cut(host, "$@"); isPrincipal {
		host = account + "." + realm
		label, _, _ := strings.Cut(computer, ".")
		// The account's name may be truncated. In that case, take the full name from the event.
		if len(account) == maxAccountName && strings.HasPrefix(label, account) {
			host = label + "." + realm
		}
	}
	short := func(name string) string { return strings.SplitN(name, ".", 2)[0] }
	// An event with several Computer elements could also name another host.
	return strings.Count(system, "<Computer") == 1 &&
		(computer == host || computer == short(host) || short(computer) == host)
}
