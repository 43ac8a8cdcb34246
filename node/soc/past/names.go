package past

import (
	"iter"
	"net/netip"
	"strconv"
	"strings"
)

// AnswerFields lists the fields in which events have the answers of DNS. It is read-only.
var AnswerFields = []string{"dns.resolved_ip", "dns.answers.data", "winlog.event_data.QueryResults"}

// Via says where a host has named the server that it wants.
type Via uint8

// The places of a name.
const (
	Unnamed      Via = iota
	ViaRequest       // the Host of HTTP
	ViaHandshake     // the server name of TLS
	ViaLookup        // a question to DNS, whose answer has the address
)

// ChooseName returns the name for which an event asks its server.
func ChooseName(httpHost, serverName string) (string, Via) {
	switch {
	case serverName != "":
		return NormalizeName(serverName), ViaHandshake
	case httpHost != "":
		return NormalizeName(httpHost), ViaRequest
	}
	return "", Unnamed
}

// NormalizeName returns the name of a server in the form in which names are compared.
func NormalizeName(name string) string {
	name = strings.Trim(name[:min(len(name), maxNameBytes)], "[]")
	return strings.ToLower(strings.TrimSuffix(name, "."))
}

// ParsePort returns 0 for a text that is no port.
func ParsePort(text string) uint16 {
	port, err := strconv.ParseUint(text, 10, 16)
	if err != nil {
		return 0
	}
	return uint16(port)
}

// EachResolved yields the addresses in a value of one of the AnswerFields.
func EachResolved(answers string) iter.Seq[netip.Addr] {
	return func(yield func(netip.Addr) bool) {
		for answer := range strings.FieldsFuncSeq(answers, func(r rune) bool { return strings.ContainsRune(`,;"[] `, r) }) {
			if address, err := netip.ParseAddr(answer); err == nil && !yield(address.Unmap()) {
				return
			}
		}
	}
}
