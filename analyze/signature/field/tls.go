package field

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"fengsui/capture/flow"
	tlsproto "fengsui/capture/proto/tls"
)

// tlsOf returns the TLS transaction of v. A view is a transaction seen from one side, the one that sends in v.Dir.
func tlsOf(v *View) *tlsproto.Transaction { return v.Tx.(*tlsproto.Transaction) }

// tlsBuffer defines a buffer that can be inspected once the handshake has progressed as far as need, such as HelloDone.
// A handshake has two sides, the client's and the server's. get returns value i of the side that sends in direction
// dir, and false if there is no such value.
func tlsBuffer(
	name string,
	dirs Dirs,
	need int,
	get func(t *tlsproto.Transaction, dir flow.Direction, i int) ([]byte, bool),
) Buffer {
	return Buffer{
		Names: []string{name}, Dirs: dirs, Need: After(need),
		Get: func(v *View, i int, _ []byte) ([]byte, bool) { return get(tlsOf(v), v.Dir, i) },
	}
}

// tlsHelloText defines a single-valued buffer for a text that is derived from a hello message. An empty text counts as
// absent.
func tlsHelloText(dirs Dirs, get func(t *tlsproto.Transaction) string, names ...string) Buffer {
	return Buffer{
		Names: names, Dirs: dirs, Need: After(tlsproto.HelloDone),
		Get: func(v *View, i int, scratch []byte) ([]byte, bool) {
			text := get(tlsOf(v))
			return append(scratch, text...), i == 0 && text != ""
		},
	}
}

// leafCertificate returns the certificate that the view's side presented for itself.
func leafCertificate(v *View) (*tlsproto.Certificate, bool) {
	chain := tlsOf(v).Chain[v.Dir]
	if len(chain) == 0 {
		return nil, false
	}
	return &chain[0], true
}

// tlsCertText defines a buffer for a text field of the leaf certificate.
func tlsCertText(get func(c *tlsproto.Certificate) string, names ...string) Buffer {
	return Buffer{
		Names: names, Dirs: Both, Need: After(tlsproto.CertDone),
		Get: func(v *View, i int, scratch []byte) ([]byte, bool) {
			c, ok := leafCertificate(v)
			if !ok || i > 0 {
				return nil, false
			}
			text := get(c)
			return append(scratch, text...), text != ""
		},
	}
}

func multiValued(b Buffer) Buffer {
	b.Multi = true
	return b
}

func tlsALPN(t *tlsproto.Transaction, dir flow.Direction, i int) ([]byte, bool) {
	if dir == flow.ToServer {
		if i < len(t.Client.ALPN) {
			return t.Client.ALPN[i], true
		}
		return nil, false
	}
	return t.Server.ALPN, i == 0 && t.Server.ALPN != nil
}

func tlsChainDER(t *tlsproto.Transaction, dir flow.Direction, i int) ([]byte, bool) {
	if i >= len(t.Chain[dir]) {
		return nil, false
	}
	return t.Chain[dir][i].DER, true
}

// tlsRandom returns a getter for bytes [from, to) of the 32-byte random value in a side's hello message.
func tlsRandom(from, to int) func(t *tlsproto.Transaction, dir flow.Direction, i int) ([]byte, bool) {
	return func(t *tlsproto.Transaction, dir flow.Direction, i int) ([]byte, bool) {
		random := t.Client.Random
		if dir == flow.ToClient {
			random = t.Server.Random
		}
		if i > 0 || len(random) < to {
			return nil, false
		}
		return random[from:to], true
	}
}

func tlsAltNames() Buffer {
	return Buffer{
		Names: []string{"tls.subjectaltname"}, Dirs: Both, Need: After(tlsproto.CertDone), Multi: true,
		Get: func(v *View, i int, scratch []byte) ([]byte, bool) {
			c, ok := leafCertificate(v)
			if !ok || i >= len(c.AltNames) {
				return nil, false
			}
			return append(scratch, c.AltNames[i]...), true
		},
	}
}

// tls defines the rule keywords for TLS: buffers to match in, numbers to compare, and other tests. In each, Need is the
// progress that the handshake must have made before the keyword is evaluated.
func tls() Protocol {
	return Protocol{
		App: flow.AppTLS, Events: tlsproto.Anomalies,
		Frames: tlsproto.Frames, // the names of the records that the frame keyword can select
		Stages: tlsStages(),     // the named points of the handshake that a rule can refer to
		Silent: tlsSilent,       // reports whether a side has sent nothing
		Buffers: []Buffer{
			withAliases(tlsBuffer("tls.sni", ToServer, tlsproto.HelloDone,
				func(t *tlsproto.Transaction, _ flow.Direction, i int) ([]byte, bool) {
					return t.Client.SNI, i == 0 && t.Client.SNI != nil
				}), "tls_sni"),
			multiValued(tlsBuffer("tls.alpn", Both, tlsproto.HelloDone, tlsALPN)),
			tlsBuffer("tls.random", Both, tlsproto.HelloDone, tlsRandom(0, 32)),
			tlsBuffer("tls.random_time", Both, tlsproto.HelloDone, tlsRandom(0, 4)),
			tlsBuffer("tls.random_bytes", Both, tlsproto.HelloDone, tlsRandom(4, 32)),
			tlsHelloText(ToServer, func(t *tlsproto.Transaction) string { return t.Client.JA3Hash }, "ja3.hash",
				"ja3_hash"),
			tlsHelloText(ToServer, func(t *tlsproto.Transaction) string { return t.Client.JA3 }, "ja3.string",
				"ja3_string"),
			tlsHelloText(ToClient, func(t *tlsproto.Transaction) string { return t.Server.JA3SHash }, "ja3s.hash"),
			tlsHelloText(ToClient, func(t *tlsproto.Transaction) string { return t.Server.JA3S }, "ja3s.string"),
			tlsHelloText(ToServer, func(t *tlsproto.Transaction) string { return t.Client.JA4 }, "ja4.hash",
				"ja4_hash"),
			tlsCertText(func(c *tlsproto.Certificate) string { return c.Subject }, "tls.cert_subject",
				"tls_cert_subject"),
			tlsCertText(func(c *tlsproto.Certificate) string { return c.Issuer }, "tls.cert_issuer", "tls_cert_issuer"),
			tlsCertText(func(c *tlsproto.Certificate) string { return c.Serial }, "tls.cert_serial", "tls_cert_serial"),
			tlsCertText(func(c *tlsproto.Certificate) string { return c.Fingerprint }, "tls.cert_fingerprint",
				"tls_cert_fingerprint"),
			multiValued(tlsBuffer("tls.certs", Both, tlsproto.CertDone, tlsChainDER)),
			tlsAltNames(),
		},
		Numbers: []Number{{
			Names: []string{"tls.cert_chain_len"}, Dirs: Both, Need: After(tlsproto.CertDone), Max: 1<<32 - 1,
			Get: func(v *View, i int) (uint64, bool) {
				n := len(tlsOf(v).Chain[v.Dir])
				return uint64(n), i == 0 && n > 0
			},
		}},
		Tests: []Test{
			{
				Names: []string{"tls.version"},
				Dirs:  Both,
				Need:  After(tlsproto.HelloDone),
				Value: ValueNeeded,
				Parse: parseTLSVersion,
			},
			{
				Names: []string{"ssl_version"},
				Dirs:  Both,
				Need:  After(tlsproto.HelloDone),
				Value: ValueNeeded,
				Parse: parseSSLVersion,
			},
			{
				Names: []string{"ssl_state"},
				Dirs:  Both,
				Value: ValueNeeded,
				// The state changes with each handshake message, so Late has the test repeated as messages arrive.
				// Until ends the repetition: the result is final once the side's hello is done.
				Late:  true,
				Until: tlsproto.HelloDone,
				Parse: parseSSLState,
			},
			tlsCertTest("tls_cert_expired", func(c *tlsproto.Certificate, now time.Time) bool {
				return now.After(c.NotAfter)
			}),
			tlsCertTest("tls_cert_valid", func(c *tlsproto.Certificate, now time.Time) bool {
				return !now.After(c.NotAfter) && !now.Before(c.NotBefore)
			}),
			tlsCertDate("tls_cert_notbefore", func(c *tlsproto.Certificate) time.Time { return c.NotBefore }),
			tlsCertDate("tls_cert_notafter", func(c *tlsproto.Certificate) time.Time { return c.NotAfter }),
			tlsCertContains("tls.subject", func(c *tlsproto.Certificate) string { return c.Subject }),
			tlsCertContains("tls.issuerdn", func(c *tlsproto.Certificate) string { return c.Issuer }),
			tlsCertContains("tls.fingerprint", func(c *tlsproto.Certificate) string { return c.Fingerprint }),
			// tls.store asks to save the certificate. The packets kept as evidence of an alert contain it anyway, so
			// there is nothing to do.
			{
				Names: []string{"tls.store", "tls_store"},
				Dirs:  Both,
				Need:  After(tlsproto.CertDone),
				Value: ValueNone,
				Parse: parseAlwaysTrue,
			},
		},
	}
}

// parseAlwaysTrue is the parser of keywords that request an action rather than test a condition.
func parseAlwaysTrue(string) (func(v *View) bool, error) {
	return func(*View) bool { return true }, nil
}

func withAliases(b Buffer, aliases ...string) Buffer {
	b.Names = append(b.Names, aliases...)
	return b
}

// tlsVersions maps version names to their numbers on the wire. It is read-only.
var tlsVersions = map[string]uint16{
	"1.0": 0x0301, "1.1": 0x0302, "1.2": 0x0303, "1.3": 0x0304,
	"sslv2": 0x0002, "sslv3": 0x0300, "tls1.0": 0x0301, "tls1.1": 0x0302, "tls1.2": 0x0303, "tls1.3": 0x0304,
}

// sideVersion returns the TLS version of the view's side, or 0 if it has sent no hello.
func sideVersion(v *View) uint16 {
	t := tlsOf(v)
	if v.Dir == flow.ToServer && t.Client.Seen {
		if len(t.Client.Versions) > 0 { // the client's preferred version; LegacyVersion never exceeds 1.2
			return t.Client.Versions[0]
		}
		return t.Client.LegacyVersion
	}
	if v.Dir == flow.ToClient && t.Server.Seen {
		return t.Server.Version
	}
	return 0
}

func parseTLSVersion(value string) (func(v *View) bool, error) {
	text := strings.Trim(value, `" `)
	want, ok := tlsVersions[strings.ToLower(text)]
	if !ok {
		n, err := strconv.ParseUint(strings.TrimPrefix(text, "0x"), 16, 16)
		if err != nil || !strings.HasPrefix(text, "0x") {
			return nil, fmt.Errorf("version %q is not 1.0 to 1.3 or hexadecimal", text)
		}
		want = uint16(n)
	}
	return func(v *View) bool { return sideVersion(v) == want }, nil
}

// splitList splits a list at commas, and removes quotes and blanks.
func splitList(value string) []string {
	list := strings.Split(strings.Trim(value, `" `), ",")
	for i := range list {
		list[i] = strings.TrimSpace(list[i])
	}
	return list
}

// parseSSLVersion parses a comma-separated list of versions, of which one must match. A "!" before any of them negates
// the whole list.
func parseSSLVersion(value string) (func(v *View) bool, error) {
	negated := false
	var want []uint16
	for _, word := range splitList(value) {
		if rest, ok := strings.CutPrefix(word, "!"); ok {
			negated = true
			word = strings.TrimSpace(rest)
		}
		v, ok := tlsVersions[strings.ToLower(word)]
		// A bare number such as "1.2" is valid only for tls.version.
		isBareNumber := ok && word[0] >= '0' && word[0] <= '9'
		if !ok || isBareNumber {
			return nil, fmt.Errorf("version %q is not sslv2, sslv3 or tls1.0 to tls1.3", word)
		}
		want = append(want, v)
	}
	return func(v *View) bool {
		have := sideVersion(v)
		for _, w := range want {
			if w == have {
				return !negated
			}
		}
		// A side that has sent no hello does not match even a negated list.
		return negated && have != 0
	}, nil
}

// sslStates maps the names that ssl_state accepts to handshake messages. "unknown" has a value that no message has, so
// it never matches. The map is read-only.
var sslStates = map[string]tlsproto.Stage{
	"client_hello": tlsproto.ClientHelloStage, "server_hello": tlsproto.ServerHelloStage,
	"client_keyx": tlsproto.ClientKeyStage, "server_keyx": tlsproto.ServerKeyStage, "unknown": 0xff,
}

// parseSSLState parses states separated by "|" or a comma, each optionally negated by "!". One of them must hold. As in
// Suricata, it tests the last handshake message, not the progress of the handshake.
func parseSSLState(value string) (func(v *View) bool, error) {
	type state struct {
		stage tlsproto.Stage
		want  bool
	}
	var states []state
	for _, word := range splitList(strings.ReplaceAll(value, "|", ",")) {
		name, negated := strings.CutPrefix(word, "!")
		stage, ok := sslStates[strings.TrimSpace(name)]
		if !ok {
			return nil, fmt.Errorf("state %q is not client_hello, server_hello, client_keyx, server_keyx or unknown",
				name)
		}
		states = append(states, state{stage, !negated})
	}
	return func(v *View) bool {
		for _, s := range states {
			isLatestMessage := tlsOf(v).Latest == s.stage
			if isLatestMessage == s.want {
				return true
			}
		}
		return false
	}, nil
}

// tlsCertTest defines a keyword without a value that tests the leaf certificate at the view's current time.
func tlsCertTest(name string, test func(c *tlsproto.Certificate, now time.Time) bool) Test {
	return Test{
		Names: []string{name}, Dirs: Both, Need: After(tlsproto.CertDone), Value: ValueNone,
		Parse: func(string) (func(v *View) bool, error) {
			return func(v *View) bool {
				c, ok := leafCertificate(v)
				return ok && test(c, v.Now)
			}, nil
		},
	}
}

// tlsCertContains defines a keyword that matches if a text field of the leaf certificate contains the keyword's value.
// A leading "!" negates the match.
func tlsCertContains(name string, get func(c *tlsproto.Certificate) string) Test {
	return Test{
		Names: []string{name}, Dirs: Both, Need: After(tlsproto.CertDone), Value: ValueNeeded,
		Parse: func(value string) (func(v *View) bool, error) {
			text, negated := strings.CutPrefix(strings.TrimSpace(value), "!")
			text = strings.Trim(strings.TrimSpace(text), `"`)
			if text == "" {
				return nil, fmt.Errorf("text is empty")
			}
			// The stored fingerprint is in lower case, but browsers and openssl print capitals.
			if name == "tls.fingerprint" {
				text = strings.ToLower(text)
			}
			return func(v *View) bool {
				c, ok := leafCertificate(v)
				return ok && strings.Contains(get(c), text) != negated
			}, nil
		},
	}
}

// dateLayouts are the precisions in which a date may be written. It is read-only.
var dateLayouts = []string{
	"2006", "2006-01", "2006-01-02", "2006-01-02 15",
	"2006-01-02T15", "2006-01-02 15:04", "2006-01-02T15:04", "2006-01-02 15:04:05", "2006-01-02T15:04:05",
}

func parseDate(text string) (time.Time, error) {
	text = strings.TrimSpace(text)
	// A number too large for a year is a Unix time.
	if n, err := strconv.ParseInt(text, 10, 64); err == nil && n > 9999 {
		return time.Unix(n, 0), nil
	}
	for _, layout := range dateLayouts {
		if t, err := time.Parse(layout, text); err == nil {
			return t, nil
		}
	}
	return time.Time{}, fmt.Errorf("%q is not a date like 2015-10-22 23:59:59", text)
}

// tlsCertDate defines a keyword that compares a date of the leaf certificate. Its value is date, <date, >date or
// date<>date, in UTC.
func tlsCertDate(name string, get func(c *tlsproto.Certificate) time.Time) Test {
	return Test{
		Names: []string{name}, Dirs: Both, Need: After(tlsproto.CertDone), Value: ValueNeeded,
		Parse: func(value string) (func(v *View) bool, error) {
			text := strings.Trim(value, `" `)
			var low, high time.Time
			var test func(t time.Time) bool
			var err error
			switch from, to, ranged := strings.Cut(text, "<>"); {
			case ranged:
				low, err = parseDate(from)
				if err == nil {
					high, err = parseDate(to)
				}
				if err == nil && !low.Before(high) {
					err = fmt.Errorf("range %q is empty", text)
				}
				test = func(t time.Time) bool { return t.After(low) && t.Before(high) }
			case strings.HasPrefix(text, "<"):
				high, err = parseDate(text[1:])
				test = func(t time.Time) bool { return t.Before(high) }
			case strings.HasPrefix(text, ">"):
				low, err = parseDate(text[1:])
				test = func(t time.Time) bool { return t.After(low) }
			default:
				var exact time.Time
				exact, err = parseDate(text)
				test = func(t time.Time) bool { return t.Equal(exact) }
			}
			if err != nil {
				return nil, err
			}
			return func(v *View) bool {
				c, ok := leafCertificate(v)
				return ok && test(get(c))
			}, nil
		},
	}
}
