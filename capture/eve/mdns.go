package eve

import (
	"strings"

	"fengsui/capture/jsontext"
	"fengsui/capture/proto/dns"
)

// appendMDNS appends the mdns object, in which each record has its data under the name of its type.
func appendMDNS(b []byte, t *dns.Transaction) []byte {
	b = append(b, `,"mdns":{"type":"`...)
	if t.Response {
		b = append(b, "response"...)
	} else {
		b = append(b, "request"...)
	}
	b = append(b, '"')
	b = appendUint(b, "id", uint64(t.MsgID))
	hasFlags := false
	// Skip the first flag, qr, which "type" already expresses.
	for _, x := range headerFlags[1:] {
		if t.Flags&x.bit == 0 {
			continue
		}
		if !hasFlags {
			b = append(appendKey(b, "flags"), '[')
		} else {
			b = append(b, ',')
		}
		hasFlags = true
		b = jsontext.WireText(b, x.name)
	}
	if hasFlags {
		b = append(b, ']')
	}
	b = appendUint(b, "opcode", uint64(t.Opcode))
	b = appendUint(b, "rcode", uint64(t.RCode))
	if len(t.Questions) > 0 {
		b = append(appendKey(b, "queries"), '[')
		for i := range t.Questions {
			if i > 0 {
				b = append(b, ',')
			}
			b = append(b, `{"rrname":`...)
			b = jsontext.WireText(b, t.Questions[i].Name)
			b = appendString(b, "rrtype", strings.ToLower(dns.TypeName(t.Questions[i].Type)))
			b = append(b, '}')
		}
		b = append(b, ']')
	}
	b = appendMDNSRecords(b, "answers", t.Answers)
	b = appendMDNSRecords(b, "authorities", t.Authorities)
	b = appendMDNSRecords(b, "additionals", t.Additionals)
	return append(b, '}')
}

// appendMDNSRecords appends one section of a message, with one object per record.
func appendMDNSRecords(b []byte, key string, list []dns.Record) []byte {
	if len(list) == 0 {
		return b
	}
	b = append(appendKey(b, key), '[')
	for i := range list {
		r := &list[i]
		if i > 0 {
			b = append(b, ',')
		}
		b = append(b, `{"rrname":`...)
		b = jsontext.WireText(b, r.Name)
		// dataKey returns the key that DNS logs use for the data, and whether the data is logged at all. mDNS logs
		// replace the generic key "rdata" with the name of the record type.
		switch name, ok := dataKey(r); {
		case r.Type == dns.TypeTXT:
			b = append(appendKey(b, "txt"), '[')
			b = append(appendStrings(b, r.Raw), ']')
		case r.Type == typeHINFO:
			b = append(appendKey(b, "hinfo"), '[')
			b = append(appendStrings(b, r.Raw), ']')
		case ok && name == "rdata":
			b = appendData(appendKey(b, strings.ToLower(dns.TypeName(r.Type))), r)
		case ok:
			b = appendData(appendKey(b, name), r)
		}
		b = append(b, '}')
	}
	return append(b, ']')
}

// appendStrings appends the character strings of TXT and HINFO data (RFC 1035 3.3).
func appendStrings(b, raw []byte) []byte {
	for n := 0; len(raw) > 0; n++ {
		if n > 0 {
			b = append(b, ',')
		}
		var text []byte
		text, raw = nextString(raw)
		b = jsontext.WireText(b, text)
	}
	return b
}
