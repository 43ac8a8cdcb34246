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
	// maxRequestDuration is the maximum time between the packets of one network request. Alerts carry no request ID, so
	// a request is identified by connection and time.
	maxRequestDuration = 100 * time.Millisecond
	// maxSignatureLag is how long after a web attack alert a signature alert can still belong to the same request. The
	// signature may match only on the response, which an exploited server can delay.
	maxSignatureLag = time.Minute
	// maxFoldedRows is the maximum number of rows that are folded, that is, displayed together as one line. A row is a
	// group of alerts with its status. The limit equals the number of groups that can be added to an incident at once.
	maxFoldedRows = 50
)

// hashSeed is random, so that an attacker cannot craft hash collisions.
var hashSeed = maphash.MakeSeed()

func (g *Group) connectionHash() uint64 {
	type connection struct {
		origin           identity.Site
		source, target   string
		sourcePort, port uint16
	}
	return maphash.Comparable(hashSeed, connection{g.Origin, g.Source, g.Target, g.SourcePort, g.Port})
}

// isPerRequest reports whether each of the group's alerts comes from a single request, rather than from a count over
// many.
func (g *Group) isPerRequest() bool {
	return g.Source != "" && g.Target != "" && (g.Detector == alert.Signature || g.Detector == webattack.Name)
}

// foldRequests yields all rows. Rows whose newest alerts come from the same network request are folded: they are
// yielded in one slice, with the most informative row first. Every other row is yielded alone.
func foldRequests(rows []row) iter.Seq[[]row] {
	return func(yield func([]row) bool) {
		folded := make([]bool, len(rows))
		for sorted := byConnection(rows); len(sorted) > 0; {
			n := countSameRequest(sorted, rows)
			if n > 1 {
				requestRows := make([]row, n)
				for i, entry := range sorted[:n] {
					requestRows[i] = rows[entry.rowIndex]
					folded[entry.rowIndex] = true
				}
				slices.SortFunc(requestRows, mostInformativeFirst)
				if !yield(requestRows) {
					return
				}
			}
			sorted = sorted[n:]
		}
		for i := range rows { // The rows that were not folded come last, in their original order.
			if !folded[i] && !yield(rows[i:i+1]) {
				return
			}
		}
	}
}

// connectionRow is the key for sorting a row by connection and time. It is kept small, because there may be a hundred
// thousand to sort.
type connectionRow struct {
	// connection is the group's connectionHash plus the index of its triage state. Groups in different states thus get
	// different values, and are never folded together.
	connection uint64
	packetTime int64
	rowIndex   int
}

// byConnection returns the rows that may be folded, sorted by connection and then by time.
func byConnection(rows []row) []connectionRow {
	sorted := make([]connectionRow, 0, len(rows))
	for i, r := range rows {
		if g := r.group; g.isPerRequest() {
			sorted = append(sorted, connectionRow{
				// g.keys caches connectionHash and specificity. g.Packet is the packet time of the group's newest
				// alert.
				connection: g.keys.connection + uint64(slices.Index(stateOrder, r.state)),
				packetTime: g.Packet.UnixNano(),
				rowIndex:   i,
			})
		}
	}
	slices.SortFunc(sorted, func(a, b connectionRow) int {
		if a.connection != b.connection {
			return cmp.Compare(a.connection, b.connection)
		}
		return cmp.Or(cmp.Compare(a.packetTime, b.packetTime),
			cmp.Compare(rows[a.rowIndex].group.ID, rows[b.rowIndex].group.ID))
	})
	return sorted
}

// countSameRequest returns how many leading elements of sorted belong to one request.
func countSameRequest(sorted []connectionRow, rows []row) (n int) {
	windowStart := sorted[0].packetTime
	for n = 1; n < min(len(sorted), maxFoldedRows) && sorted[n].connection == sorted[0].connection; n++ {
		previous := rows[sorted[n-1].rowIndex].group
		g := rows[sorted[n].rowIndex].group
		elapsed := time.Duration(sorted[n].packetTime - windowStart)
		// Without a source port, connections cannot be distinguished, so only the same packet time qualifies.
		withinWindow := elapsed == 0 || (g.SourcePort != 0 && elapsed <= maxRequestDuration)
		if withinWindow {
			continue
		}
		// A later row still belongs to the request if it is a signature that matched the delayed response to a web
		// attack. The window then restarts at this row, but only once per request.
		followsWebAttack := previous.Detector == webattack.Name && g.Detector == alert.Signature
		alreadyRestarted := windowStart != sorted[0].packetTime
		if !followsWebAttack || alreadyRestarted || elapsed > maxSignatureLag {
			return n
		}
		windowStart = sorted[n].packetTime
	}
	return n
}

// mostInformativeFirst orders rows by severity, where a lower Level is more severe, and then by descending specificity.
func mostInformativeFirst(x, y row) int {
	a, b := x.group, y.group
	if c := cmp.Or(cmp.Compare(a.Level, b.Level), cmp.Compare(b.keys.specificity, a.keys.specificity)); c != 0 {
		return c
	}
	// Prefer the lowest signature ID. Comparing lengths first orders decimal strings numerically.
	return cmp.Or(cmp.Compare(len(a.Rule), len(b.Rule)), cmp.Compare(a.Rule, b.Rule), cmp.Compare(a.ID, b.ID))
}

// specificity scores how informative the group's title is. A rule with a Chinese title wins a tie.
func (g *Group) specificity() int {
	n := 2 * guidance.Specificity(g.Msg)
	if g.TitleZH != "" {
		n++
	}
	return n
}
