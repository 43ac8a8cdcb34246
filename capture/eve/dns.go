package eve

import (
	"bytes"
	"encoding/binary"
	"encoding/hex"
	"strconv"
	"strings"

	"fengsui/capture/jsontext"
	"fengsui/capture/proto/dns"
)

// Record types that have a special output format.
const (
	typeHINFO = 13
	typeSSHFP = 44
	typeIXFR  = 251
	typeAXFR  = 252
)

const (
	// optionHeaderBytes is the size of the code and the length that precede an option's data in an OPT record.
	optionHeaderBytes = 4
	// sshfpHeaderBytes is the size of the algorithm and the type that precede the fingerprint in an SSHFP record.
	sshfpHeaderBytes = 2
)

// appendDNS appends the dns object, version 3 of the format.
func appendDNS(b []byte, t *dns.Transaction) []byte {
	b = append(b, `,"dns":{"version":3,"type":"`...)
	if t.Response {
		b = append(b, "response"...)
	} else {
		b = append(b, "request"...)
	}
	b = append(b, `","tx_id":`...)
	b = strconv.AppendUint(b, t.TxID, 10)
	b = appendUint(b, "id", uint64(t.MsgID))
	b = append(b, `,"flags":"`...)
	b = strconv.AppendUint(b, uint64(t.Flags), 16)
	b = append(b, '"')
	for _, x := range headerFlags {
		if t.Flags&x.bit != 0 {
			b = appendBool(b, x.name, true)
		}
	}
	b = appendUint(b, "opcode", uint64(t.Opcode))
	b = appendString(b, "rcode", dns.RCodeName(t.RCode))
	b = appendQuestions(b, t.Questions)
	b = appendRecords(b, "answers", t.Answers)
	if len(t.Answers) > 0 {
		b = appendGrouped(b, t.Answers)
	}
	b = appendRecords(b, "authorities", t.Authorities)
	b = appendRecords(b, "additionals", t.Additionals)
	return append(b, '}')
}

// headerFlags lists the DNS header flags, in Suricata's order. Only flags that are set are logged. Read-only.
var headerFlags = [...]struct {
	bit  uint16
	name string
}{{0x8000, "qr"}, {0x0400, "aa"}, {0x0200, "tc"}, {0x0100, "rd"}, {0x0080, "ra"}, {0x0040, "z"}}

func appendQuestions(b []byte, list []dns.Question) []byte {
	if len(list) == 0 {
		return b
	}
	b = append(appendKey(b, "queries"), '[')
	for i := range list {
		if i > 0 {
			b = append(b, ',')
		}
		b = append(b, `{"rrname":`...)
		// WireText appends a JSON string, and escapes invalid UTF-8 as Suricata does.
		b = jsontext.WireText(b, list[i].Name)
		b = append(b, `,"rrtype":`...)
		b = appendType(b, list[i].Type)
		b = append(b, '}')
	}
	return append(b, ']')
}

// appendType appends a record type's name, or its number if Suricata has no name for it.
func appendType(b []byte, t uint16) []byte {
	switch t {
	case typeIXFR, typeAXFR: // package dns has names for zone transfers, but Suricata has none
		b = append(b, '"')
		b = strconv.AppendUint(b, uint64(t), 10)
		return append(b, '"')
	}
	name := dns.TypeName(t)
	// TypeName returns "TYPE" and the number for an unknown type.
	if number, ok := strings.CutPrefix(name, "TYPE"); ok && number != "" {
		name = number
	}
	return jsontext.WireText(b, name)
}

// appendRecords appends one section of a DNS message. A record has its data in two forms: Raw holds the bytes as sent,
// and Data holds them as text.
func appendRecords(b []byte, key string, list []dns.Record) []byte {
	if len(list) == 0 {
		return b
	}
	start := len(b)
	b = append(appendKey(b, key), '[')
	written := 0
	for i := range list {
		r := &list[i]
		if r.Type == dns.TypeOPT && len(r.Raw) < optionHeaderBytes {
			// An OPT record without options only advertises the sender's capabilities.
			continue
		}
		// As in Suricata, a TXT record gives one list element for each of its strings. Any other record gives one.
		rest := r.Raw
		for moreElements := true; moreElements; {
			written++
			if written > 1 {
				b = append(b, ',')
			}
			b = append(b, `{"rrname":`...)
			b = jsontext.WireText(b, r.Name)
			b = append(b, `,"rrtype":`...)
			b = appendType(b, r.Type)
			b = appendUint(b, "ttl", uint64(r.TTL))
			dataName, hasData := dataKey(r)
			switch {
			case r.Type == dns.TypeTXT:
				var text []byte
				text, rest = nextString(rest)
				b = jsontext.WireText(appendKey(b, "rdata"), text)
			case hasData:
				b = appendData(appendKey(b, dataName), r)
			}
			b = append(b, '}')
			moreElements = r.Type == dns.TypeTXT && len(rest) > 0
		}
	}
	if written == 0 {
		// All records were left out, so remove the key and the opening bracket again.
		return b[:start]
	}
	return append(b, ']')
}

// nextString splits the first character string (RFC 1035 3.3) from record data.
func nextString(raw []byte) (text, rest []byte) {
	if len(raw) == 0 {
		return nil, nil
	}
	n := min(int(raw[0]), len(raw)-1)
	return raw[1 : 1+n], raw[1+n:]
}

// dataKey returns the JSON key for a record's data. ok is false if the data is not logged.
func dataKey(r *dns.Record) (key string, ok bool) {
	switch r.Type {
	case dns.TypeA, dns.TypeAAAA, dns.TypeNS, dns.TypeCNAME, dns.TypePTR, dns.TypeMX, dns.TypeTXT, dns.TypeNULL:
		return "rdata", true
	case dns.TypeSOA:
		return "soa", true
	case dns.TypeSRV:
		return "srv", true
	case typeSSHFP:
		return "sshfp", len(r.Raw) > sshfpHeaderBytes
	case dns.TypeOPT:
		return "opt", len(r.Raw) >= optionHeaderBytes
	}
	return "", false
}

// appendData appends a record's data.
func appendData(b []byte, r *dns.Record) []byte {
	switch r.Type {
	case dns.TypeAAAA:
		// Suricata writes IPv6 addresses uncompressed, so r.Data is not used.
		if len(r.Raw) == 16 {
			b = append(b, '"')
			b = appendAddr6(b, [16]byte(r.Raw))
			return append(b, '"')
		}
	case dns.TypeSOA:
		return appendParts(b, r.Data, soaParts[:])
	case dns.TypeSRV:
		return appendParts(b, r.Data, srvParts[:])
	case typeSSHFP:
		b = append(b, `{"fingerprint":"`...)
		for i, c := range r.Raw[sshfpHeaderBytes:] {
			if i > 0 {
				b = append(b, ':')
			}
			b = appendHexByte(b, c)
		}
		b = append(b, `","algo":`...)
		b = strconv.AppendUint(b, uint64(r.Raw[0]), 10)
		b = appendUint(b, "type", uint64(r.Raw[1]))
		return append(b, '}')
	case dns.TypeOPT:
		return appendOptions(b, r.Raw)
	}
	return jsontext.WireText(b, r.Data)
}

// dataPart describes one part of record data in text form.
type dataPart struct {
	name    string
	numeric bool
}

// The parts of SOA and SRV data, in the order in which package dns formats them. Only the last part may contain spaces.
// Read-only.
var (
	soaParts = [...]dataPart{
		{name: "mname"},
		{name: "rname"},
		{name: "serial", numeric: true},
		{name: "refresh", numeric: true},
		{name: "retry", numeric: true},
		{name: "expire", numeric: true},
		{name: "minimum", numeric: true},
	}
	srvParts = [...]dataPart{
		{name: "priority", numeric: true},
		{name: "weight", numeric: true},
		{name: "port", numeric: true},
		{name: "name"},
	}
)

// appendParts appends the space-separated parts of data as an object.
func appendParts(b, data []byte, parts []dataPart) []byte {
	b = append(b, '{')
	for i, spec := range parts {
		part := data
		if i < len(parts)-1 {
			part, data, _ = bytes.Cut(data, []byte{' '})
		}
		b = appendKey(b, spec.name)
		if _, ok := parseDecimal(part); spec.numeric && ok {
			b = append(b, part...)
		} else {
			b = jsontext.WireText(b, part)
		}
	}
	return append(b, '}')
}

// appendOptions appends the options of an OPT record (RFC 6891 6.1.2).
func appendOptions(b, raw []byte) []byte {
	b = append(b, '[')
	for n := 0; len(raw) >= optionHeaderBytes; n++ {
		size := int(binary.BigEndian.Uint16(raw[2:]))
		end := optionHeaderBytes + size
		if len(raw) < end {
			break
		}
		if n > 0 {
			b = append(b, ',')
		}
		b = append(b, `{"code":`...)
		b = strconv.AppendUint(b, uint64(binary.BigEndian.Uint16(raw)), 10)
		b = append(b, `,"data":"`...)
		b = hex.AppendEncode(b, raw[optionHeaderBytes:end])
		b = append(b, '"', '}')
		raw = raw[end:]
	}
	return append(b, ']')
}

// appendGrouped appends the answers' data grouped by type. Types are ordered by their first answer.
func appendGrouped(b []byte, list []dns.Record) []byte {
	objectOpened := false
	for i := range list {
		if key, ok := dataKey(&list[i]); !ok || key == "opt" || typeSeenBefore(list, i) {
			continue
		}
		if !objectOpened {
			b = append(appendKey(b, "grouped"), '{')
			objectOpened = true
		}
		b = append(appendKey(b, dns.TypeName(list[i].Type)), '[')
		for j := i; j < len(list); j++ {
			if list[j].Type != list[i].Type {
				continue
			}
			if j > i {
				b = append(b, ',')
			}
			if list[j].Type == dns.TypeTXT {
				b = appendStrings(b, list[j].Raw)
			} else {
				b = appendData(b, &list[j])
			}
		}
		b = append(b, ']')
	}
	if objectOpened {
		b = append(b, '}')
	}
	return b
}

// typeSeenBefore reports whether an earlier record has the same type as list[i].
func typeSeenBefore(list []dns.Record, i int) bool {
	for j := range i {
		if list[j].Type == list[i].Type {
			return true
		}
	}
	return false
}
