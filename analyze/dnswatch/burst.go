package dnswatch

import (
	"cmp"
	"strings"
	"time"
	"unicode/utf8"
)

const (
	burstMessages     = 8                // count of messages with encoded data that indicates a tunnel
	burstLeakInterval = 15 * time.Second // time in which one message drains from the count
	// The next three are the numbers of encoded bytes from which a message counts. The limit for address queries is
	// high, because ordinary host names of cloud services have up to about 50 encoded bytes.
	minAddressQueryBytes = 64
	minDataQueryBytes    = 16
	minDataAnswerBytes   = 48
	// A tunnel that carries little data still polls its server. Such messages are short, so more of them are needed.
	burstPolls         = 12
	maxPollGap         = 5 * time.Second
	minPollAnswerBytes = 8
)

// CarriesData reports whether the answers to a type of query have room for arbitrary data. Types are named as in events.
func CarriesData(queryType string) bool {
	switch queryType {
	case "", "A", "AAAA", "PTR", "NS", "SOA", "DS", "DNSKEY", "HTTPS", "SVCB", "TKEY", "ANY":
		return false
	}
	return true
}

// TunnelBurst finds a tunnel sooner than [Tunnel] does, from a few messages in quick succession that are each filled
// with encoded data. The count is a leaky bucket. It includes names that cannot be registered, such as those under
// .local, because a host can send them straight to the tunnel's server.
type TunnelBurst struct {
	seen            recentSet
	lastLeak        time.Time
	bytes, messages int
	polls           pollRun
}

// pollRun detects the polling of a tunnel. It counts consecutive answers that each have a new name and a new opaque
// token.
type pollRun struct {
	seen         recentSet
	last         time.Time
	bytes, count int
}

// add records an answer, and reports whether the run is long enough for a tunnel. n is the queried name, split around
// its registered label: www (Sub), example (Label), com.cn (Suffix). Sub is the part that can carry data.
func (r *pollRun) add(at time.Time, n Name, answer string) bool {
	// seen.add returns false for a text that was seen recently.
	if !isToken(answer) || !r.seen.add(n.Sub) || !r.seen.add(answer) {
		return false
	}
	if at.Sub(r.last).Abs() > maxPollGap {
		r.bytes, r.count = 0, 0
	}
	r.last = at
	r.bytes += len(n.Sub) + len(answer)
	r.count++
	return r.count >= burstPolls
}

// isToken reports whether text could be Base64, Base32 or hexadecimal. Host names, addresses and settings cannot.
func isToken(text string) bool {
	text = strings.TrimRight(text, "=")
	return len(text) >= minPollAnswerBytes && !strings.ContainsFunc(text, func(r rune) bool {
		return (r < '0' || r > '9') && (r < 'a' || r > 'z') && (r < 'A' || r > 'Z') && r != '+' && r != '/'
	})
}

// Add records a query or an answer that one host exchanges with one domain. It returns the bytes and messages of the
// current burst, and whether they indicate a tunnel. m is a model of letter sequences, which distinguishes encoded data
// from words.
func (t *TunnelBurst) Add(m *Model, at time.Time, n Name, queryType, answer string) (bytes, messages int, found bool) {
	// Reverse zones, service discovery and mail keys have long or random names by design.
	isService := strings.HasPrefix(n.Label, "_") || strings.Contains(n.Sub, "._") || strings.HasSuffix(n.Suffix, "arpa")
	if len(n.Sub) < minEncodedLabelLen && answer == "" || isService {
		return 0, 0, false
	}
	if t.polls.add(at, n, answer) {
		return t.polls.bytes, t.polls.count, true
	}
	minQueryBytes := minAddressQueryBytes
	if CarriesData(queryType) {
		minQueryBytes = minDataQueryBytes
	}
	carried := 0
	if len(n.Sub) >= minQueryBytes {
		carried = m.countEncodedBytes(n.Sub)
	}
	// A shorter name counts if it holds encoded text that is new.
	novelPart := n.Sub
	if carried < minQueryBytes {
		text := findEncodedText(n.Sub)
		carried = len(text)
		novelPart = cmp.Or(text, n.Sub)
	}
	// An answer with spaces is an ordinary text record, such as a note or a mail policy.
	if len(answer) >= minDataAnswerBytes && !strings.Contains(answer, " ") {
		if encoded := m.countEncodedBytes(strings.ToLower(answer)); encoded >= minDataAnswerBytes {
			carried += encoded
		}
	}
	// Each name counts once, so a domain's own verification tokens do not add up.
	if carried == 0 || !t.seen.add(novelPart) {
		return 0, 0, false
	}
	// Drain one message of average size for each burstLeakInterval that has passed, and then add this one.
	drained := int(max(at.Sub(t.lastLeak), 0) / burstLeakInterval)
	if drained >= t.messages {
		t.lastLeak, t.bytes, t.messages = at, 0, 0
	} else {
		t.lastLeak = t.lastLeak.Add(time.Duration(drained) * burstLeakInterval)
		t.bytes -= t.bytes / t.messages * drained
		t.messages -= drained
	}
	t.bytes += carried
	t.messages++
	return t.bytes, t.messages, t.messages >= burstMessages
}

// countEncodedBytes returns the total length of the labels that look like encoded data.
func (m *Model) countEncodedBytes(name string) int {
	total := 0
	for label := range strings.SplitSeq(name[:min(len(name), 2*nameMax)], ".") {
		// A replacement character stands for bytes that were not valid UTF-8, so the label holds binary data.
		if strings.ContainsRune(label, utf8.RuneError) || m.isEncoded(label) {
			total += utf8.RuneCountInString(label)
		}
	}
	return total
}
