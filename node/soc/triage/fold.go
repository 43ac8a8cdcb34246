package triage

import (
	"cmp"
	"hash/maphash"
	"iter"
	"slices"
	"time"

	"fengsui/analyze/alert"
	"fengsui/analyze/webattack"
	"fengsui/gmcrypto/identity"
	"fengsui/node/soc/triage/guidance"
)

const (
	// requestSpan is how far apart the packets of one request may be. Alerts carry no number of their request, so connection and time stand for it.
	requestSpan = 100 * time.Millisecond
	// signatureLag is how long after a web attack the signatures of its request may match: an exploited server can keep the request waiting.
	signatureLag = time.Minute
	// rowMax is how many groups a row holds, as many as an incident takes at once.
	rowMax = 50
)

// connectionSeed is random, so nobody can choose two connections with one hash.
var connectionSeed = maphash.MakeSeed()

func (g *Group) connectionHash() uint64 {
	type connection struct {
		origin           identity.Site
		source, target   string
		sourcePort, port uint16
	}
	return maphash.Comparable(connectionSeed, connection{g.Origin, g.Source, g.Target, g.SourcePort, g.Port})
}

// isPerRequest tells whether a group's alerts each rest on one request, and not on what was counted over many.
func (g *Group) isPerRequest() bool {
	return g.Source != "" && g.Target != "" && (g.Detector == alert.Signature || g.Detector == webattack.Name)
}

// foldRequests yields all groups in rows: those whose newest alerts come from one request together, the most telling first.
func foldRequests(rows []row) iter.Seq[[]row] {
	return func(yield func([]row) bool) {
		folded := make([]bool, len(rows))
		for sorted := byConnection(rows); len(sorted) > 0; {
			n := countSameRequest(sorted, rows)
			if n > 1 {
				requestRows := make([]row, n)
				for i, t := range sorted[:n] {
					requestRows[i], folded[t.index] = rows[t.index], true
				}
				if slices.SortFunc(requestRows, mostInformativeFirst); !yield(requestRows) {
					return
				}
			}
			sorted = sorted[n:]
		}
		for i := range rows { // last, and as they lie in memory
			if !folded[i] && !yield(rows[i:i+1]) {
				return
			}
		}
	}
}

// connectionRow is a row among those of its connection. It is small, for there may be a hundred thousand to sort.
type connectionRow struct {
	connection uint64 // and state, so that a row never shows one state for another
	at         int64
	index      int
}

// byConnection returns the rows that may be folded, by connection and then by time.
func byConnection(rows []row) []connectionRow {
	sorted := make([]connectionRow, 0, len(rows))
	for i, r := range rows {
		if g := r.group; g.isPerRequest() {
			sorted = append(sorted, connectionRow{g.keys.connection + uint64(slices.Index(stateOrder, r.state)), g.Packet.UnixNano(), i})
		}
	}
	slices.SortFunc(sorted, func(a, b connectionRow) int {
		if a.connection != b.connection {
			return cmp.Compare(a.connection, b.connection)
		}
		return cmp.Or(cmp.Compare(a.at, b.at), cmp.Compare(rows[a.index].group.ID, rows[b.index].group.ID))
	})
	return sorted
}

// countSameRequest returns how many turns, from the first on, belong to one request.
func countSameRequest(sorted []connectionRow, rows []row) (n int) {
	began := sorted[0].at
	for n = 1; n < min(len(sorted), rowMax) && sorted[n].connection == sorted[0].connection; n++ {
		before, g, since := rows[sorted[n-1].index].group, rows[sorted[n].index].group, time.Duration(sorted[n].at-began)
		switch {
		case since == 0, g.SourcePort != 0 && since <= requestSpan: // without ports there is no connection, and a request is one packet
		case before.Detector == webattack.Name && g.Detector == alert.Signature && began == sorted[0].at && since <= signatureLag:
			began = sorted[n].at
		default:
			return n
		}
	}
	return n
}

func mostInformativeFirst(x, y row) int {
	a, b := x.group, y.group
	if c := cmp.Or(cmp.Compare(a.Level, b.Level), cmp.Compare(b.keys.specificity, a.keys.specificity)); c != 0 {
		return c
	}
	return cmp.Or(cmp.Compare(len(a.Rule), len(b.Rule)), cmp.Compare(a.Rule, b.Rule), cmp.Compare(a.ID, b.ID)) // the lowest sid
}

// specificity prefers, of two titles that say as much, the one that has a Chinese twin.
func (g *Group) specificity() int {
	n := 2 * guidance.Specificity(g.Msg)
	if g.TitleZH != "" {
		n++
	}
	return n
}
