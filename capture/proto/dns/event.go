package dns

import (
	"strconv"

	"fengsui/capture/event"
)

// typeNames is indexed by record type. It is read-only.
var typeNames = [...]string{
	TypeA:     "A",
	TypeNS:    "NS",
	TypeCNAME: "CNAME",
	TypeSOA:   "SOA",
	TypeNULL:  "NULL",
	TypePTR:   "PTR",
	13:        "HINFO",
	TypeMX:    "MX",
	TypeTXT:   "TXT",
	24:        "SIG",
	25:        "KEY",
	TypeAAAA:  "AAAA",
	TypeSRV:   "SRV",
	35:        "NAPTR",
	TypeDNAME: "DNAME",
	TypeOPT:   "OPT",
	43:        "DS",
	44:        "SSHFP",
	46:        "RRSIG",
	47:        "NSEC",
	48:        "DNSKEY",
	50:        "NSEC3",
	51:        "NSEC3PARAM",
	52:        "TLSA",
	59:        "CDS",
	TypeSVCB:  "SVCB",
	TypeHTTPS: "HTTPS",
	99:        "SPF",
	249:       "TKEY",
	250:       "TSIG",
	251:       "IXFR",
	252:       "AXFR",
	TypeANY:   "ANY",
	256:       "URI",
	257:       "CAA",
}

// TypeName returns the name of a record type, "TYPE123" (RFC 3597) when it has none here.
func TypeName(t uint16) string {
	if int(t) < len(typeNames) && typeNames[t] != "" {
		return typeNames[t]
	}
	return "TYPE" + strconv.Itoa(int(t))
}

// rcodes is indexed by response code (IANA dns-parameters). It is read-only.
var rcodes = [...]string{
	"NOERROR", "FORMERR", "SERVFAIL", "NXDOMAIN", "NOTIMP",
	"REFUSED", "YXDOMAIN", "YXRRSET", "NXRRSET", "NOTAUTH", "NOTZONE",
}

// RCodeName returns the name of a response code, its number when it has none here.
func RCodeName(c uint16) string {
	if int(c) < len(rcodes) {
		return rcodes[c]
	}
	if c == 16 {
		return "BADVERS"
	}
	return strconv.Itoa(int(c))
}

// opcodeName returns the name of an operation.
func opcodeName(o uint8) string {
	switch o {
	case 0:
		return "QUERY"
	case 1:
		return "IQUERY"
	case 2:
		return "STATUS"
	case 4:
		return "NOTIFY"
	case 5:
		return "UPDATE"
	}
	return strconv.Itoa(int(o))
}

// Event implements proto.Transaction.
func (t *Transaction) Event(e *event.Event) {
	e.Str(event.EventCategory, "network")
	if t.Response {
		e.Str(event.DNSType, "answer")
	} else {
		e.Str(event.DNSType, "query")
	}
	e.Str(event.DNSID, strconv.Itoa(int(t.MsgID)))
	e.Str(event.DNSOpCode, opcodeName(t.Opcode))
	e.Strs(event.DNSHeaderFlags, t.flagNames())
	if len(t.Questions) > 0 {
		q := &t.Questions[0]
		e.Bytes(event.DNSQuestionName, q.Name)
		e.Str(event.DNSQuestionType, TypeName(q.Type))
		if q.Class == classInternet {
			e.Str(event.DNSQuestionClass, "IN")
		} else {
			e.Str(event.DNSQuestionClass, strconv.Itoa(int(q.Class)))
		}
	}
	if !t.Response {
		return
	}
	if t.queryRepeated { // the response answers a query that was sent more than once with this ID
		e.Bool(event.DNSQueryRepeated, true)
	}
	e.Str(event.DNSResponseCode, RCodeName(t.RCode))
	n := len(t.Answers)
	if n == 0 {
		return
	}
	names := make([]string, n)
	types := make([]string, n)
	data := make([]string, n)
	ttls := make([]int64, n)
	var ips []string
	for i := range t.Answers {
		r := &t.Answers[i]
		names[i], types[i], data[i], ttls[i] = string(r.Name), TypeName(r.Type), string(r.Data), int64(r.TTL)
		if r.Type == TypeA || r.Type == TypeAAAA {
			ips = append(ips, data[i])
		}
	}
	e.Strs(event.DNSAnswersName, names)
	e.Strs(event.DNSAnswersType, types)
	e.Strs(event.DNSAnswersData, data)
	e.Ints(event.DNSAnswersTTL, ttls)
	e.Strs(event.DNSResolvedIP, ips)
}

func (t *Transaction) flagNames() []string {
	var list []string
	for _, f := range [...]struct {
		bit  uint16
		name string
	}{{0x0400, "AA"}, {0x0200, "TC"}, {0x0100, "RD"}, {0x0080, "RA"}, {0x0020, "AD"}, {0x0010, "CD"}} {
		if t.Flags&f.bit != 0 {
			list = append(list, f.name)
		}
	}
	return list
}
