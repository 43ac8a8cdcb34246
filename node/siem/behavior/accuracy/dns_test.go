package accuracy

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"fengsui/analyze/scenario"
	"fengsui/analyze/sigma/rule"
	"fengsui/internal/testenv"
	"fengsui/node/siem/behavior"
)

func TestDNSExploitsAreFoundInSIGRedAndInNoOtherCapture(t *testing.T) {
	testenv.System(t, "the captures beside the repository")
	captures := must(filepath.Glob(testenv.Data(t, "pcaps") + "/*.pcap*"))
	if len(captures) < 50 {
		t.Fatalf("only %d captures", len(captures))
	}
	list := slices.DeleteFunc(must(behavior.Load(nil, rule.Options{})), func(s *scenario.Scenario) bool {
		return !strings.HasPrefix(s.Name, "dns-exploit-")
	})
	var found []string
	for _, file := range captures {
		judge, raised := counter(list, &scenario.Memory{})
		if err := behavior.Play(t.Context(), file, sink(judge.Event)); err != nil {
			t.Fatal(err)
		}
		for name := range raised {
			found = append(found, filepath.Base(file)+" "+name)
		}
	}
	if want := []string{"malcolm-SIGred-sigxploit.pcap dns-exploit-answer"}; !slices.Equal(found, want) {
		t.Errorf("found %q, want %q", found, want)
	}
}
