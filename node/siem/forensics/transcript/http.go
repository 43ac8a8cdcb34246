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
)

// httpOf returns the request and response of a transaction, nil when it has neither.
func httpOf(tx proto.Transaction) (t *http.Transaction) {
	switch tx := tx.(type) {
	case *http.Transaction:
		t = tx
	case *http2.Transaction:
		t = &tx.Transaction
	}
	if t == nil || !t.RequestSeen && !t.ResponseSeen {
		return nil
	}
	return t
}

// message is a copy of one side of a transaction: the parser's own is valid only during a call.
type message struct {
	line, headers, body field
	contentType         string
	encoding            string
	total               uint64
	notes               []Note
	judged              time.Time // when the rules last saw it before the alert, or at it
}

type exchange struct {
	Exchange
	of                *http.Transaction
	sides             [2]*message
	method, url, host []byte // decoded only when shown: a slow request advances with each of its packets
}

// exchanges keeps the transactions around an alert.
type exchanges struct {
	alert time.Time
	list  []*exchange
	seen  int
}

// take copies what is new of a side.
func (x *exchanges) take(t *http.Transaction, dir flow.Direction, now time.Time) {
	if t.Ext == nil {
		x.seen++
		e := &exchange{Exchange: Exchange{Number: x.seen}, of: t}
		t.Ext = e
		if len(x.list) == exchangesMax && !t.Begun.After(x.alert) { // the alert's own may still be to come
			*x.list[0] = exchange{}
			x.list = slices.Delete(x.list, 0, 1)
		}
		if len(x.list) < exchangesMax {
			x.list = append(x.list, e)
		} else {
			e.of = nil
		}
	}
	e := t.Ext.(*exchange)
	if e.of == nil || dir == flow.ToServer && !t.RequestSeen || dir == flow.ToClient && !t.ResponseSeen {
		return
	}
	if e.sides[dir] == nil {
		e.sides[dir] = &message{}
	}
	m := e.sides[dir]
	if m.copy(t, dir); !now.After(x.alert) {
		m.judged = now
	}
	if dir == flow.ToServer {
		r := &t.Request
		e.method, e.url, e.host = append(e.method[:0], r.Method...), append(e.url[:0], r.RawURI...), append(e.host[:0], r.HostRaw...)
	} else {
		e.Status = t.Response.Status
	}
}

func (m *message) copy(t *http.Transaction, dir flow.Direction) {
	from := t.Side(dir)
	m.line.data = append(m.line.data[:0], bytes.TrimRight(from.Line, "\r\n")...)
	m.headers.data = append(m.headers.data[:0], bytes.TrimRight(from.RawHeaders, "\r\n")...)
	have := min(len(m.body.data), len(from.Body.Data))
	m.body.data = append(m.body.data[:have], from.Body.Data[have:]...)
	m.contentType, m.total, m.encoding, m.notes = string(from.Get("content-type")), from.Body.Total, "", nil

	encoding, undone := from.Get("content-encoding"), true
	for word := range bytes.SplitSeq(encoding, []byte{','}) {
		kind, known := coding.Parse(word)
		undone = undone && (len(encoding) == 0 || known && kind != coding.Other)
	}
	failed := slices.Contains(t.Anomalies, "gzip_decompression_failed") || slices.Contains(t.Anomalies, "too_many_encoding_layers")
	switch {
	case len(encoding) == 0 || from.Body.Wire == 0:
	case !undone || failed || from.Body.Total == 0 && from.Body.Wire > emptyArchiveMax:
		m.notes = append(m.notes, Note{Code: "not_unpacked"})
	case !bytes.EqualFold(encoding, []byte("identity")):
		m.encoding = strings.ToLower(plain(encoding))
	}
	limited := from.Body.Total > bodyMax || m.encoding != "" && slices.Contains(t.Anomalies, "compression_bomb")
	short := from.ContentLength - int64(from.Body.Wire)
	switch {
	case from.Gap:
		m.notes = append(m.notes, Note{Code: "gap"})
	case !from.Chunked && short > 0 && expectsBody(t, dir):
		m.notes = append(m.notes, Note{"incomplete", short})
	case !t.Complete(dir), from.Body.Truncated && !limited:
		m.notes = append(m.notes, Note{Code: "incomplete"})
	}
	if limited {
		m.notes = append(m.notes, Note{"body_limit", int64(len(m.body.data))})
	}
}

// emptyArchiveMax is how many bytes it takes at most to compress nothing.
const emptyArchiveMax = 32

// expectsBody tells whether Content-Length announces a body (RFC 9112 6.3).
func expectsBody(t *http.Transaction, dir flow.Direction) bool {
	s := t.Response.Status
	return dir == flow.ToServer || string(t.Request.Method) != "HEAD" && s >= 200 && s != 204 && s != 304
}

// fields lists where a buffer of the rule language may be found.
func (m *message) fields(buffer string) []*field {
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

// own returns the transaction that holds most of the match; among equals, the one that the rules saw last before the alert.
func (x *exchanges) own(side flow.Direction, hits []Hit) (best *exchange, places []place) {
	var top int
	var latest time.Time
	for _, e := range x.list {
		m, score := e.sides[side], 0
		var found []place
		for _, h := range hits {
			if p := locate(h, m.fields(h.Buffer)); p.in != nil {
				found, score = append(found, p), score+p.score
			}
		}
		var judged time.Time
		if m != nil {
			judged = m.judged
		}
		if best == nil || score > top || score == top && judged.After(latest) {
			best, places, top, latest = e, found, score, judged
		}
	}
	return best, places
}

// write adds the transactions to t, and tells whether it has marked a match.
func (x *exchanges) write(t *Transcript, side flow.Direction, hits []Hit) bool {
	own, places := x.own(side, hits)
	if own == nil {
		return false
	}
	for _, p := range places {
		p.mark()
	}
	left := budget(shownMax)
	for _, e := range append([]*exchange{own}, slices.DeleteFunc(x.list, func(e *exchange) bool { return e == own })...) {
		e.Request, e.Response = e.sides[flow.ToServer].show(&left), e.sides[flow.ToClient].show(&left)
		e.URL, e.Host, e.Method = clip(plain(e.url)), clip(plain(e.host)), clip(plain(e.method))
		t.Exchanges = append(t.Exchanges, e.Exchange)
	}
	if x.seen > exchangesMax {
		t.note("exchanges_limit", int64(x.seen-exchangesMax))
	}
	return len(places) > 0
}

func (m *message) show(left *budget) *Message {
	if m == nil {
		return nil
	}
	out := &Message{Line: m.line.text(left), Headers: m.headers.text(left), Body: m.body.show(m.contentType, left), Encoding: clip(m.encoding), Notes: m.notes}
	out.Body.Bytes = max(out.Body.Bytes, int64(m.total))
	return out
}

// clip bounds a value that is repeated from a message's head.
func clip(s string) string {
	const most = 2048
	if len(s) <= most {
		return s
	}
	return strings.ToValidUTF8(s[:most], "") + "…"
}
