package accuracy

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"fengsui/analyze/alert"
	"fengsui/analyze/engine"
	"fengsui/analyze/intel"
	"fengsui/analyze/intel/feed"
	"fengsui/analyze/intel/guard"
	"fengsui/analyze/intel/threat"
	"fengsui/internal/testenv"
)

// named is a rule of ET Open that is nothing but a malicious name.
var named = regexp.MustCompile(`^alert dns [^(]*\(msg:"ET (?:\w*MALWARE|PHISHING|EXPLOIT_KIT|ADWARE_PUP|COINMINER) [^;]*; dns.query; (?:\S+; )?content:"([\w.-]+)";`)

// indicators looks through traffic and logs, as a library does.
type indicators struct {
	*intel.Detector
	set *intel.Set
}

func (d indicators) NewJudge(emit func(*alert.Alert)) engine.EventEvaluator {
	return intel.NewEventEvaluator(d.set, func() *intel.Patterns { return nil }, emit)
}

// publicIndicators are those of ET Open and of the samples, behind MISP's warning lists. None was taken from a
// recording.
func publicIndicators(t *testing.T) engine.Detector {
	var values strings.Builder
	for line := range strings.Lines(etOpen(t)) {
		if found := named.FindStringSubmatch(line); found != nil && strings.Count(line, "content:") == 1 &&
			!strings.Contains(line, "pcre:") {
			values.WriteString(found[1] + "\n")
		}
	}
	all, g := threat.NewCollection(time.Date(2025, 8, 31, 0, 0, 0, 0, time.UTC)), &guard.Guard{}
	must(feed.Read(strings.NewReader(values.String()), all))
	for _, name := range must(filepath.Glob(testenv.Data(t, "intel") + "/*/*.json")) {
		if content := bytes.NewReader(must(os.ReadFile(name))); strings.Contains(name, "warninglists") {
			must(0, g.Read(name, content))
		} else {
			must(feed.Read(content, all))
		}
	}
	list, _, err := feed.Write(feed.List, all, g)
	set, _ := intel.Parse("public", string(must(list, err)))
	fmt.Printf("\n%d public indicators.\n", set.Len())
	return indicators{intel.NewDetector(set), set}
}
