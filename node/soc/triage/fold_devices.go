package triage

import (
	"cmp"
	"iter"
	"slices"
	"strings"
	"time"

	"fengsui/analyze/alert"
	"fengsui/analyze/evidence"
)

// A row is one group of alerts with its status. The alert list folds rows that show the same act of an attacker into
// one line. A report is an alert from a third-party security device, as opposed to one of our own detectors.

const (
	// maxReportLag is the longest time between a device's report and another alert about the same act. Devices report
	// in batches, and their clocks drift.
	maxReportLag = 5 * time.Minute
	// maxLinesCompared limits the lines of one attacker and victim with which a device's row is compared.
	maxLinesCompared = 64
)

// likeness is how strongly two groups appear to show the same act.
type likeness int

const (
	differentActs likeness = iota
	sameStage
	sameTechnique
	sameVulnerability
	sameTitle
)

// foldKey holds the values that rows must share to be folded together: the site, attacker and victim (pair), and the
// triage state.
type foldKey struct {
	pair
	state State
}

func (r row) foldKey() foldKey { return foldKey{r.group.pair(), r.state} }

// isDeviceReport reports whether the row comes from a security device and names both an attacker and a victim,
// without which it cannot be folded.
func (r row) isDeviceReport() bool {
	return r.group.Detector == alert.Device && r.group.Attacker != "" && r.group.Victim != ""
}

// mayJoinLine reports whether the row may join another line of its attacker and victim. Besides a device's report, that
// is a row that names a vulnerability, because each step of one exploit may have a detection of its own.
func (r row) mayJoinLine() bool {
	return r.isDeviceReport() || r.group.IsExploitStep()
}

// IsExploitStep reports whether the group names a vulnerability, an attacker and a victim.
func (g *Group) IsExploitStep() bool { return g.CVEs != "" && g.Attacker != "" && g.Victim != "" }

// exploitKey is the same for all steps of one exploit.
type exploitKey struct {
	pair
	cves string
	day  int64
}

// exploitSet holds the most severe step of each exploit.
type exploitSet map[exploitKey]row

// add reports whether the row is a step of an exploit. It ignores any other row.
func (s exploitSet) add(r row) bool {
	g := r.group
	if !g.IsExploitStep() {
		return false
	}
	key := exploitKey{g.pair(), g.CVEs, dayOf(g.Last).Unix()}
	known, isKnown := s[key]
	if !isKnown || cmp.Or(g.Level-known.group.Level, r.rankEvidence()-known.rankEvidence(), cmp.Compare(g.ID, known.group.ID)) < 0 {
		s[key] = r
	}
	return true
}

// countFurtherSteps returns how many rows are steps of an exploit that another row stands for.
func countFurtherSteps(rows []row) int {
	exploits := exploitSet{}
	steps := 0
	for _, r := range rows {
		if exploits.add(r) {
			steps++
		}
	}
	return steps - len(exploits)
}

// foldLines yields all rows as the lines that the list displays. First, foldRequests folds the rows that come from the
// same network request. A security device's row then joins the line that shows the same act, whether that line comes
// from our own detectors or from another device. Our own lines about the same vulnerability join likewise.
func foldLines(rows []row) iter.Seq[[]row] {
	// linesByKey has a key for each pair with a row that may join. Only their lines need to be kept in memory.
	linesByKey := map[foldKey][][]row{}
	for _, r := range rows {
		if r.mayJoinLine() {
			linesByKey[r.foldKey()] = nil
		}
	}
	if len(linesByKey) == 0 {
		return foldRequests(rows)
	}
	return func(yield func([]row) bool) {
		for line := range foldRequests(rows) {
			key := line[0].foldKey()
			if lines, isReported := linesByKey[key]; isReported {
				linesByKey[key] = append(lines, line)
			} else if !yield(line) {
				return
			}
		}
		for _, lines := range linesByKey {
			for _, line := range foldReports(lines) {
				if !yield(line) {
					return
				}
			}
		}
	}
}

// foldReports takes the lines of one attacker and victim, and merges each that may join into the most similar other
// line that shows the same act, if there is one.
func foldReports(lines [][]row) (folded [][]row) {
	// Our own lines come first. The order is fixed, so that all pages of a list fold alike.
	slices.SortFunc(lines, func(a, b []row) int {
		if a[0].isDeviceReport() == b[0].isDeviceReport() {
			return cmp.Or(b[0].group.Last.Compare(a[0].group.Last), cmp.Compare(a[0].group.ID, b[0].group.ID))
		}
		if a[0].isDeviceReport() {
			return 1
		}
		return -1
	})
	for _, line := range lines {
		best := -1
		if i := slices.IndexFunc(line, row.mayJoinLine); i >= 0 {
			best = findSameAct(folded[:min(len(folded), maxLinesCompared)], line[i].group, len(line))
		}
		if best < 0 {
			folded = append(folded, line)
			continue
		}
		// The line may share its array with other rows, so it is copied. The most severe row (the lowest Level) comes
		// first. On a tie our own row stays first, because it has the packets.
		folded[best] = slices.Concat(folded[best], line)
		slices.SortStableFunc(folded[best], func(a, b row) int {
			return cmp.Or(cmp.Compare(a.group.Level, b.group.Level), cmp.Compare(a.rankEvidence(), b.rankEvidence()))
		})
	}
	return folded
}

// rankEvidence is lower for a row of our own that proves a compromise than for any other.
func (r row) rankEvidence() int {
	if r.group.Proves == evidence.Conclusive && !r.isDeviceReport() {
		return 0
	}
	return 1
}

// findSameAct returns the index of the line that is most like a group and can take more rows, or -1 if there is none.
func findSameAct(lines [][]row, report *Group, addedRows int) int {
	best, bestLikeness := -1, differentActs
	for i, line := range lines {
		if len(line)+addedRows > maxFoldedRows {
			continue
		}
		for _, r := range line {
			if l := likenessOf(report, r.group); l > bestLikeness {
				best, bestLikeness = i, l
			}
		}
	}
	return best
}

// likenessOf compares a group that may join a line with another of the same attacker and victim.
func likenessOf(report, other *Group) likeness {
	isClose := report.First.Sub(other.Last) <= maxReportLag && other.First.Sub(report.Last) <= maxReportLag
	switch {
	case report.Detector != alert.Device:
		if isClose && shareWord(report.CVEs, other.CVEs) {
			return sameVulnerability
		}
	// ReportedBy names the security device. Two groups from the same device count as separate acts.
	case !isClose, other.ReportedBy == report.ReportedBy:
		return differentActs
	case report.Msg == other.Msg:
		return sameTitle
	case shareWord(report.CVEs, other.CVEs):
		return sameVulnerability
	case report.CVEs != "" && other.CVEs != "":
		return differentActs
	case shareWord(report.Techniques, other.Techniques):
		return sameTechnique
	case report.Stage != "" && report.Stage.Broad() == other.Stage.Broad():
		return sameStage
	}
	return differentActs
}

// shareWord reports whether two lists of CVEs or techniques have one in common. A sub-technique such as T1110.001
// counts as its parent.
func shareWord(a, b string) bool {
	for x := range strings.FieldsSeq(a) {
		x, _, _ = strings.Cut(x, ".")
		for y := range strings.FieldsSeq(b) {
			if y, _, _ = strings.Cut(y, "."); x == y {
				return true
			}
		}
	}
	return false
}
