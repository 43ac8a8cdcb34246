package detect

import (
	"cmp"
	"encoding/hex"
	"fmt"
	"io"
	"slices"
	"strconv"
	"time"

	"fengsui/analyze/alert"
	"fengsui/analyze/signature"
	"fengsui/capture/eve"
	"fengsui/node/infra/terminal/localize"
)

// refusalsListed is how many refused rules are listed individually without --refused.
const refusalsListed = 20

// appendAlert appends an alert as a line of text or, if asJSON is set, as a record of EVE, Suricata's JSON log format.
func appendAlert(line []byte, a *alert.Alert, asJSON bool) ([]byte, error) {
	if !asJSON {
		return fmt.Appendf(line, "%s  [%d:%d:%d] %s  [priority %d]  %s%s %s -> %s\n",
			a.Time.UTC().Format("2006-01-02T15:04:05.000000Z"),
			a.GID, a.SID, a.Rev, a.Msg, a.Severity, a.Proto, appProtoSuffix(a), a.Src, a.Dst), nil
	}
	line, err := a.AppendEVE(line)
	return append(line, '\n'), err
}

// appProtoSuffix returns "/" and the alert's application protocol. It returns "" if the protocol is unknown; "failed"
// is EVE's value for a protocol that detection did not recognize.
func appProtoSuffix(a *alert.Alert) string {
	if a.AppProto == "" || a.AppProto == "failed" {
		return ""
	}
	return "/" + a.AppProto
}

// eveAlert converts an alert to the type of package eve.
func eveAlert(a *alert.Alert) eve.Alert {
	// extra is the JSON object {"id":…,"detector":…}. It holds the fields that EVE lacks, and is written under the key
	// "fengsui".
	extra := append(make([]byte, 0, 80), `{"id":"`...)
	extra = hex.AppendEncode(extra, a.ID[:])
	extra = append(extra, `","detector":`...)
	extra = strconv.AppendQuote(extra, a.Detector)
	return eve.Alert{
		Time:      a.Time,
		Action:    a.Action,
		GID:       a.GID,
		SID:       a.SID,
		Rev:       a.Rev,
		Signature: a.Msg,
		Category:  a.Class,
		Severity:  a.Severity,
		Metadata:  a.Metadata,
		Src:       a.Src,
		Dst:       a.Dst,
		TxID:      a.TxID,
		HasTx:     a.HasTx,
		Extra:     append(extra, '}'),
	}
}

// printRefusals prints the rules that the compiler refused. It lists each of them if there are few, or if the argument
// all is true. Otherwise it prints a table with one row for each keyword that caused a refusal.
func printRefusals(w io.Writer, refusals []signature.Refusal, all bool) {
	if len(refusals) == 0 {
		return
	}
	if all || len(refusals) <= refusalsListed {
		for _, r := range refusals {
			localize.Fprintf(w, "refused %s:%d:%d: sid %d: %s%s\n", r.File, r.Line, r.Column, r.SID,
				keywordPrefix(r.Keyword), localize.Message(w, r.Reason))
		}
		return
	}
	counts := map[string]int{}
	firstByKeyword := map[string]signature.Refusal{}
	for _, r := range refusals {
		counts[r.Keyword]++
		if counts[r.Keyword] == 1 {
			firstByKeyword[r.Keyword] = r
		}
	}
	keywords := make([]string, 0, len(counts))
	for keyword := range counts {
		keywords = append(keywords, keyword)
	}
	slices.SortFunc(keywords, func(a, b string) int {
		return cmp.Or(cmp.Compare(counts[b], counts[a]), cmp.Compare(a, b))
	})
	localize.Fprintf(w, "refused rules by keyword (--refused lists each):\n")
	for _, keyword := range keywords {
		// A refusal without a keyword concerns the syntax of the rule as a whole, and is shown as "(form)".
		r := firstByKeyword[keyword]
		localize.Fprintf(w, "%6d  %-22s first: %s:%d: %s\n", counts[keyword], cmp.Or(keyword, localize.T(w, "(form)")),
			r.File, r.Line, localize.Message(w, r.Reason))
	}
}

func keywordPrefix(keyword string) string {
	if keyword == "" {
		return ""
	}
	return keyword + ": "
}

// ruleCount is how often a rule alerted.
type ruleCount struct {
	id     string // gid:sid:rev, or gid:sid if the rule is no longer loaded
	msg    string
	alerts uint64
}

// topRules lists the rules with the most alerts, and returns the total number of rules that alerted. Rules removed by a
// reload have no message.
func (j *job) topRules() (list []ruleCount, total int) {
	// Hits lists the rules that have alerted, the most frequent first.
	hits := j.eng.Hits()
	indexByRule := map[[2]uint32]int{}
	for _, h := range hits[:min(len(hits), j.opts.topRules)] {
		indexByRule[[2]uint32{h.Rule.GID, h.Rule.SID}] = len(list)
		list = append(list, ruleCount{id: fmt.Sprintf("%d:%d", h.Rule.GID, h.Rule.SID), alerts: h.Alerts})
	}
	// Add the revision and the message from the current rule set.
	j.signatures.Load().Rules(func(m *signature.Meta) {
		if i, ok := indexByRule[[2]uint32{m.GID, m.SID}]; ok {
			list[i].id = fmt.Sprintf("%d:%d:%d", m.GID, m.SID, m.Rev)
			list[i].msg = m.Msg
		}
	})
	return list, len(hits)
}

// formatElapsed formats the duration of a run for display.
func formatElapsed(d time.Duration) string { return fmt.Sprintf("%.3f s", d.Seconds()) }
