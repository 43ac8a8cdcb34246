package tls

import (
	"bytes"
	"crypto/sha1"
	"encoding/hex"
	"math/bits"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"time"
)

// parseChain reads a Certificate message of TLS 1.2 or older (RFC 5246 7.4.2).
func parseChain(b []byte) []Certificate {
	r := reader{b: b, ok: true}
	list := r.nested(r.u24())
	if !list.ok { // the declared length is too large: parse the available bytes
		const lengthBytes = 3
		list = reader{b: b[min(lengthBytes, len(b)):], ok: true}
	}
	var chain []Certificate
	for list.ok && len(list.b) > 0 && len(chain) < chainMax {
		der := list.bytes(list.u24())
		if !list.ok || len(der) == 0 {
			break
		}
		if chain == nil {
			chain = make([]Certificate, 0, 3)
		}
		// Only the first certificates are parsed. The others are kept as raw bytes.
		if len(chain) < maxParsedCertificates {
			chain = append(chain, *parsedCertificate(der))
		} else {
			chain = append(chain, Certificate{DER: bytes.Clone(der)})
		}
	}
	return chain
}

// element is one DER element.
type element struct {
	tag  byte
	body []byte
}

// cutElement splits the first element from b. It supports only one-byte tags and definite lengths of up to four bytes.
func cutElement(b []byte) (e element, rest []byte, ok bool) {
	// If the low five bits of the first byte are all set, the tag continues in further bytes.
	if len(b) < 2 || b[0]&0x1f == 0x1f {
		return e, nil, false
	}
	length, bodyStart := int(b[1]), 2
	// In the long form, the low seven bits give the number of length bytes that follow.
	if length >= 0x80 {
		lengthBytes := length & 0x7f
		if lengthBytes == 0 || lengthBytes > 4 || len(b) < 2+lengthBytes {
			return e, nil, false
		}
		length = 0
		for _, c := range b[2 : 2+lengthBytes] {
			length = length<<8 | int(c)
		}
		bodyStart = 2 + lengthBytes
	}
	if length < 0 || length > len(b)-bodyStart {
		return e, nil, false
	}
	return element{tag: b[0], body: b[bodyStart : bodyStart+length]}, b[bodyStart+length:], true
}

// DER tags.
const (
	tagInteger     = 0x02
	tagBitString   = 0x03
	tagOctetString = 0x04
	tagOID         = 0x06
	tagSequence    = 0x30
	tagVersion     = 0xa0 // [0] in a TBSCertificate
	tagExtensions  = 0xa3 // [3] in a TBSCertificate
)

// parse fills in the fields that it can read from c.DER, and records any problems in c.anomalies. It descends into the
// TBSCertificate (RFC 5280 4.1) and reads its fields in order: the optional version, serial number, signature
// algorithm, issuer, validity, subject, public key and extensions.
func (c *Certificate) parse() {
	sum := sha1.Sum(c.DER)
	c.Fingerprint = colonHex(sum[:], false /* upper */)
	var current element
	unread, ok := c.DER, true
	// readNext cuts the next element from unread and stores it in current. On failure it records anomalies and returns
	// false.
	readNext := func() bool {
		if len(unread) == 0 {
			c.anomalies = append(c.anomalies, "certificate_missing_element", "invalid_certificate")
			return false
		}
		current, unread, ok = cutElement(unread)
		if !ok {
			c.anomalies = append(c.anomalies, "certificate_invalid_length", "invalid_certificate")
		}
		return ok
	}
	// readSequence reads an element that should be a SEQUENCE. Another tag raises an anomaly, but is parsed all the
	// same.
	readSequence := func() bool {
		ok := readNext()
		c.expect(!ok || current.tag == tagSequence, "certificate_invalid_der")
		return ok
	}
	if !readNext() {
		return
	}
	if current.tag != tagSequence {
		c.anomalies = append(c.anomalies, "certificate_unknown_element", "certificate_invalid_der")
		return
	}
	unread = current.body // enter the Certificate
	if !readNext() {
		return
	}
	unread = current.body // enter the TBSCertificate
	if !readNext() {
		return
	}
	if current.tag == tagVersion {
		version, _, _ := cutElement(current.body)
		c.expect(version.tag == tagInteger, "certificate_invalid_version")
		if !readNext() {
			return
		}
	}
	if current.tag != tagInteger {
		c.anomalies = append(c.anomalies, "certificate_unknown_element", "certificate_invalid_serial")
		return
	}
	// The serial number is written in upper case, unlike the fingerprint.
	c.Serial = colonHex(current.body, true /* upper */)
	if !readSequence() {
		return
	}
	// The signature algorithm begins with its OID.
	if id, _, ok := cutElement(current.body); ok && id.tag == tagOID {
		c.Signature = formatOID(id.body)
	}
	if !readSequence() {
		return
	}
	c.Issuer = distinguishedName(current.body)
	if !readSequence() {
		return
	}
	// The validity holds two times.
	if from, rest, ok := cutElement(current.body); ok {
		c.NotBefore = derTime(from)
		if to, _, ok := cutElement(rest); ok {
			c.NotAfter = derTime(to)
		}
		c.expect(!c.NotBefore.IsZero() && !c.NotAfter.IsZero(), "certificate_invalid_date")
	}
	if !readSequence() {
		return
	}
	c.Subject = distinguishedName(current.body)
	if !readSequence() {
		return
	}
	// The subject public key info names the curve in its algorithm identifier, which is within its first 32 bytes.
	c.SM2 = bytes.Contains(current.body[:min(len(current.body), 32)], []byte(oidSM2Curve))
	for len(unread) > 0 && readNext() {
		if current.tag == tagExtensions {
			c.parseExtensions(current.body)
		}
	}
}

// expect records anomaly, once, if condition is false.
func (c *Certificate) expect(condition bool, anomaly string) {
	if !condition && !slices.Contains(c.anomalies, anomaly) {
		c.anomalies = append(c.anomalies, anomaly)
	}
}

// oidSM2Curve is the DER encoding of 1.2.156.10197.1.301.
const oidSM2Curve = "\x06\x08\x2a\x81\x1c\xcf\x55\x01\x82\x2d"

// parseExtensions reads the subject alternative name (2.5.29.17) and key usage (2.5.29.15) extensions.
func (c *Certificate) parseExtensions(b []byte) {
	list, _, ok := cutElement(b)
	c.expect(list.tag == tagSequence, "certificate_invalid_der")
	if !ok {
		return
	}
	for b = list.body; len(b) > 0; {
		var ext element
		ext, b, ok = cutElement(b)
		if !ok {
			return
		}
		id, rest, ok := cutElement(ext.body)
		c.expect(ok, "invalid_certificate")
		const oidAltNames, oidKeyUsage = "\x55\x1d\x11", "\x55\x1d\x0f"
		isAltNames := string(id.body) == oidAltNames
		isKeyUsage := string(id.body) == oidKeyUsage
		if !ok || (!isAltNames && !isKeyUsage) {
			continue
		}
		for len(rest) > 0 {
			var field element
			field, rest, ok = cutElement(rest)
			if !ok {
				return
			}
			// The extension's value is an OCTET STRING. Skip the optional critical flag before it.
			if field.tag != tagOctetString {
				continue
			}
			if isAltNames {
				c.parseAltNames(field.body)
			} else {
				c.parseKeyUsage(field.body)
			}
		}
	}
}

// parseKeyUsage stores the key usage bits, with the first one as the lowest bit.
func (c *Certificate) parseKeyUsage(b []byte) {
	e, _, ok := cutElement(b)
	if !ok || e.tag != tagBitString || len(e.body) < 2 {
		return
	}
	// The first byte counts the unused bits. At most two bytes of flags follow it.
	for i, octet := range e.body[1:min(len(e.body), 3)] {
		c.KeyUsage |= uint16(bits.Reverse8(octet)) << (8 * i)
	}
}

func (c *Certificate) parseAltNames(b []byte) {
	list, _, ok := cutElement(b)
	if !ok {
		return
	}
	for b = list.body; len(b) > 0 && len(c.AltNames) < altNamesMax; {
		var name element
		name, b, ok = cutElement(b)
		if !ok {
			return
		}
		switch name.tag {
		case 0x81, 0x82, 0x86: // mail, DNS, URI
			c.AltNames = append(c.AltNames, string(name.body))
		case 0x87: // IP address
			if a, ok := netip.AddrFromSlice(name.body); ok {
				c.AltNames = append(c.AltNames, a.String())
			}
		}
	}
	c.expect(len(b) == 0, "too_many_subject_alternative_names")
}

// distinguishedName formats a name as "C=CN, O=…, CN=…", in the certificate's order. A name is a list of sets of
// attributes, and attributes of the same set are joined with " + ". It adds no further sets once the text has 4096
// bytes.
func distinguishedName(b []byte) string {
	var s strings.Builder
	for len(b) > 0 && s.Len() < 4096 {
		set, rest, ok := cutElement(b)
		if !ok {
			break
		}
		b = rest
		for attrs, firstInSet := set.body, true; len(attrs) > 0; firstInSet = false {
			var attr element
			attr, attrs, ok = cutElement(attrs)
			if !ok {
				break
			}
			id, value, ok := cutElement(attr.body)
			if !ok {
				continue
			}
			v, _, _ := cutElement(value)
			if s.Len() > 0 {
				if firstInSet {
					s.WriteString(", ")
				} else {
					s.WriteString(" + ")
				}
			}
			s.WriteString(attributeName(id.body))
			s.WriteByte('=')
			s.WriteString(derString(v))
		}
	}
	return s.String()
}

// attributeName returns the short name of an attribute (RFC 4514 and common use), or its OID if it has none.
func attributeName(oid []byte) string {
	// 0x55 0x04 encodes 2.5.4, the X.500 attribute types.
	if len(oid) == 3 && oid[0] == 0x55 && oid[1] == 0x04 {
		switch oid[2] {
		case 3:
			return "CN"
		case 4:
			return "surname"
		case 5:
			return "serialNumber"
		case 6:
			return "C"
		case 7:
			return "L"
		case 8:
			return "ST"
		case 9:
			return "street"
		case 10:
			return "O"
		case 11:
			return "OU"
		case 12:
			return "title"
		case 15:
			return "businessCategory"
		case 17:
			return "postalCode"
		case 42:
			return "givenName"
		}
	}
	switch string(oid) {
	case "\x2a\x86\x48\x86\xf7\x0d\x01\x09\x01":
		return "Email"
	case "\x09\x92\x26\x89\x93\xf2\x2c\x64\x01\x19":
		return "DC"
	case "\x09\x92\x26\x89\x93\xf2\x2c\x64\x01\x01":
		return "UID"
	}
	return formatOID(oid)
}

// formatOID returns a DER object identifier in dotted form. Its numbers are in base 128, with the high bit set in every
// byte but the last. The first number holds two components x and y, as 40*x + y.
func formatOID(oid []byte) string {
	var b []byte
	n := uint64(0)
	for _, c := range oid {
		// Stop before the number overflows.
		if n > 1<<56 {
			break
		}
		n = n<<7 | uint64(c&0x7f)
		if c&0x80 != 0 {
			continue
		}
		if b == nil {
			first := min(n/40, 2)
			b = strconv.AppendUint(b, first, 10)
			n -= first * 40
		}
		b = append(b, '.')
		b = strconv.AppendUint(b, n, 10)
		n = 0
	}
	return string(b)
}

// derString returns the text of a string element; two- and four-byte forms become UTF-8.
func derString(e element) string {
	switch e.tag {
	case 0x1e: // BMPString
		var s strings.Builder
		for i := 0; i+1 < len(e.body); i += 2 {
			s.WriteRune(rune(e.body[i])<<8 | rune(e.body[i+1]))
		}
		return s.String()
	case 0x1c: // UniversalString
		var s strings.Builder
		for i := 0; i+3 < len(e.body); i += 4 {
			s.WriteRune(rune(e.body[i+1])<<16 | rune(e.body[i+2])<<8 | rune(e.body[i+3]))
		}
		return s.String()
	}
	return string(e.body)
}

// derTime parses a UTCTime or GeneralizedTime. It returns the zero time on error.
func derTime(e element) time.Time {
	text := strings.TrimSuffix(string(e.body), "Z")
	layout := "060102150405"
	// Tag 0x18 is GeneralizedTime, and 0x17 is UTCTime.
	if e.tag == 0x18 {
		layout = "20060102150405"
	}
	at, err := time.Parse(layout, text)
	if err != nil {
		return time.Time{}
	}
	// RFC 5280 4.1.2.5.1: two-digit years are 1950 to 2049.
	if e.tag == 0x17 && at.Year() >= 2050 {
		at = at.AddDate(-100, 0, 0)
	}
	return at
}

func colonHex(b []byte, upper bool) string {
	text := hex.EncodeToString(b)
	if upper {
		text = strings.ToUpper(text)
	}
	var s strings.Builder
	for i := 0; i < len(text); i += 2 {
		if i > 0 {
			s.WriteByte(':')
		}
		s.WriteString(text[i : i+2])
	}
	return s.String()
}
