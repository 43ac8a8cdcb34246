package transcript

import (
	"bytes"
	"slices"
	"strings"
	"time"

	"fengsui/capture/flow"
	"fengsui/capture/proto"
	"fengsui/capture/proto/http"
	"fengsui/capture/proto/http/coding"
	"fengsui/capture/proto/http2"
	"fengsui/internal/strutil"
)

// httpOf returns the HTTP part of a transaction, or nil if it has neither a request nor a response.
func httpOf(tx proto.Transaction) (t *http.Transaction) {
	switch tx := tx.(type) {
	case *http.Transaction:
		t = tx
	case *http2.Transaction:
		t = &tx.Transaction
	}
	if t == nil || (!t.RequestSeen && !t.ResponseSeen) {
		return nil
	}
	return t
}

// message is a copy of one side of a transaction, because the parser's own data is valid only during a callback. line
// is the request line or status line. A field is a run of bytes in which matches can be marked.
type message struct {
	line, headers, body field
	contentType         string
	encoding            string
	bodyBytes           uint64
	notes               []Note
	inspectedAt         time.Time // when the rules last saw it, at or before the alert
}

// exchange is one HTTP transaction that is being collected. The embedded Exchange is the form that appears in the
// transcript, and write completes it. tx is nil if the exchange was dropped because of exchangesMax. sides is indexed
// by flow.Direction.
type exchange struct {
	Exchange
	tx                *http.Transaction
	sides             [2]*message
	method, url, host []byte // decoded only when shown, because a slow request is updated with every packet
}

// exchangeCollector keeps up to exchangesMax transactions around the time of an alert.
type exchangeCollector struct {
	alertTime time.Time
	list      []*exchange
	totalSeen int
}

// record copies the new data of one side of a transaction. It remembers the transaction's exchange in t.Ext, a field
// that the parser reserves for its caller.
func (ex *exchangeCollector) record(t *http.Transaction, dir flow.Direction, now time.Time) {
	if t.Ext == nil {
		ex.totalSeen++
		e := &exchange{Exchange: Exchange{Number: ex.totalSeen}, tx: t}
		t.Ext = e
		// If the list is full and the alert's transaction may still follow, drop the oldest one.
		if len(ex.list) == exchangesMax && !t.Begun.After(ex.alertTime) {
			*ex.list[0] = exchange{} // releases its data and, by clearing tx, marks it as dropped
			ex.list = slices.Delete(ex.list, 0, 1)
		}
		if len(ex.list) < exchangesMax {
			ex.list = append(ex.list, e)
		} else {
			e.tx = nil // the list is full, so the new exchange is dropped
		}
	}
	e := t.Ext.(*exchange)
	dropped := e.tx == nil
	sideSeen := t.RequestSeen
	if dir == flow.ToClient {
		sideSeen = t.ResponseSeen
	}
	if dropped || !sideSeen {
		return
	}
	if e.sides[dir] == nil {
		e.sides[dir] = &message{}
	}
	m := e.sides[dir]
	m.updateFrom(t, dir)
	if !now.After(ex.alertTime) {
		m.inspectedAt = now
	}
	if dir == flow.ToServer {
		r := &t.Request
		e.method = append(e.method[:0], r.Method...)
		e.url = append(e.url[:0], r.RawURI...)
		e.host = append(e.host[:0], r.HostRaw...)
	} else {
		e.Status = t.Response.Status
	}
}

// updateFrom updates m from one side of t. It adds notes if the body could not be decompressed, is incomplete or
// exceeds the limit. Body.Wire counts the bytes as sent, and Body.Total the bytes after decompression.
func (m *message) updateFrom(t *http.Transaction, dir flow.Direction) {
	parsed := t.Side(dir)
	m.line.data = append(m.line.data[:0], bytes.TrimRight(parsed.Line, "\r\n")...)
	m.headers.data = append(m.headers.data[:0], bytes.TrimRight(parsed.RawHeaders, "\r\n")...)
	alreadyCopied := min(len(m.body.data), len(parsed.Body.Data))
	m.body.data = append(m.body.data[:alreadyCopied], parsed.Body.Data[alreadyCopied:]...)
	m.contentType = string(parsed.Get("content-type"))
	m.bodyBytes = parsed.Body.Total
	m.encoding = ""
	m.notes = nil

	encoding := parsed.Get("content-encoding")
	decodable := true
	for word := range bytes.SplitSeq(encoding, []byte{','}) {
		kind, known := coding.Parse(word)
		supported := known && kind != coding.Other
		if len(encoding) > 0 && !supported {
			decodable = false
		}
	}
	decompressedToNothing := parsed.Body.Total == 0 && parsed.Body.Wire > emptyCompressedBytesMax
	failed := slices.Contains(t.Anomalies, "gzip_decompression_failed") ||
		slices.Contains(t.Anomalies, "too_many_encoding_layers")
	switch {
	case len(encoding) == 0 || parsed.Body.Wire == 0: // there was nothing to decompress
	// The encoding is unsupported, decompression failed, or a body too large to be empty decompressed to nothing.
	case !decodable || failed || decompressedToNothing:
		m.notes = append(m.notes, Note{Code: "not_unpacked"})
	case !bytes.EqualFold(encoding, []byte("identity")):
		m.encoding = strings.ToLower(decodeText(encoding))
	}
	isBomb := m.encoding != "" && slices.Contains(t.Anomalies, "compression_bomb")
	limited := parsed.Body.Total > bodyMax || isBomb
	missing := parsed.ContentLength - int64(parsed.Body.Wire)
	switch {
	case parsed.Gap:
		m.notes = append(m.notes, Note{Code: "gap"})
	case !parsed.Chunked && missing > 0 && expectsBody(t, dir):
		m.notes = append(m.notes, Note{Code: "incomplete", N: missing})
	case !t.Complete(dir), parsed.Body.Truncated && !limited:
		m.notes = append(m.notes, Note{Code: "incomplete"})
	}
	if limited {
		m.notes = append(m.notes, Note{Code: "body_limit", N: int64(len(m.body.data))})
	}
}

// emptyCompressedBytesMax is the largest size of a compressed empty body.
const emptyCompressedBytesMax = 32

// expectsBody reports whether Content-Length announces a body (RFC 9112 6.3).
func expectsBody(t *http.Transaction, dir flow.Direction) bool {
	if dir == flow.ToServer {
		return true
	}
	status := t.Response.Status
	return string(t.Request.Method) != "HEAD" && status >= 200 && status != 204 && status != 304
}

// fieldsForBuffer lists the fields that may contain a buffer's data. A buffer is the part of a message that a rule
// inspects, such as http.uri or file.data, and is recognized here by substrings of its name. Other HTTP buffers lie in
// the headers or the first line. For http.start and for buffers outside HTTP, all fields are listed.
func (m *message) fieldsForBuffer(buffer string) []*field {
	has := func(words ...string) bool {
		return slices.ContainsFunc(words, func(w string) bool { return strings.Contains(buffer, w) })
	}
	switch {
	case m == nil:
		return nil
	case has("body", "file.data", "file_data"):
		return []*field{&m.body}
	case has("uri", "method", "_line", "stat_", "protocol"):
		return []*field{&m.line}
	case has("http") && !has("start"):
		return []*field{&m.headers, &m.line}
	}
	return []*field{&m.line, &m.headers, &m.body}
}

// findAlertExchange returns the transaction that matches the hits (the matches of the rule's options) best, and their
// locations in it. Ties go to the one that the rules saw last before the alert.
func (ex *exchangeCollector) findAlertExchange(
	alertDirection flow.Direction, hits []Hit,
) (best *exchange, locations []location) {
	var bestScore int
	var latest time.Time
	for _, e := range ex.list {
		m, score := e.sides[alertDirection], 0
		var found []location
		for _, h := range hits {
			// locate searches the fields for the bytes that the hit matched. The score rates how well the place fits.
			if loc := locate(h, m.fieldsForBuffer(h.Buffer)); loc.field != nil {
				found = append(found, loc)
				score += loc.score
			}
		}
		var inspectedAt time.Time
		if m != nil {
			inspectedAt = m.inspectedAt
		}
		winsTie := score == bestScore && inspectedAt.After(latest)
		if best == nil || score > bestScore || winsTie {
			best = e
			locations = found
			bestScore = score
			latest = inspectedAt
		}
	}
	return best, locations
}

// write adds the transactions to t, and reports whether it marked a match.
func (ex *exchangeCollector) write(t *Transcript, alertDirection flow.Direction, hits []Hit) bool {
	alertExchange, locations := ex.findAlertExchange(alertDirection, hits)
	if alertExchange == nil {
		return false
	}
	for _, loc := range locations {
		loc.mark()
	}
	remaining := displayBudget(shownMax)
	// The alert's transaction comes first, so that it has the first claim on the bytes that may be shown.
	others := slices.DeleteFunc(ex.list, func(e *exchange) bool { return e == alertExchange })
	for _, e := range append([]*exchange{alertExchange}, others...) {
		e.Request = e.sides[flow.ToServer].render(&remaining)
		e.Response = e.sides[flow.ToClient].render(&remaining)
		e.URL, e.Host, e.Method = clip(decodeText(e.url)), clip(decodeText(e.host)), clip(decodeText(e.method))
		t.Exchanges = append(t.Exchanges, e.Exchange)
	}
	if ex.totalSeen > exchangesMax {
		t.addNote("exchanges_limit", int64(ex.totalSeen-exchangesMax))
	}
	return len(locations) > 0
}

func (m *message) render(remaining *displayBudget) *Message {
	if m == nil {
		return nil
	}
	out := &Message{
		Line:     m.line.renderText(remaining),
		Headers:  m.headers.renderText(remaining),
		Body:     m.body.render(m.contentType, remaining),
		Encoding: clip(m.encoding),
		Notes:    m.notes,
	}
	out.Body.Bytes = max(out.Body.Bytes, int64(m.bodyBytes))
	return out
}

// clip truncates a value that is copied from a message's header.
func clip(s string) string {
	const maxBytes = 2048
	return strutil.Shorten(s, maxBytes)
}
