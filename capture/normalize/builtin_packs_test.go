package normalize

import (
	"strings"
	"testing"
)

func TestPacksWithoutASetAreTheBuiltinOnes(t *testing.T) {
	set, err := CompileOverBuiltin(nil)
	if err != nil {
		t.Fatal(err)
	}
	p := NewPacks(nil)
	if name := set.Names()[0]; !p.Has(name) || p.current() != set {
		t.Errorf("the built-in pack %s is not in use", name)
	}
}

func TestSysmonIsKnownByItsChannelAlone(t *testing.T) {
	reader := NewReader(NewPacks(nil))
	for line, want := range map[string]string{
		`{"Channel":"Microsoft-Windows-Sysmon/Operational","EventID":1,"Computer":"pc17","Image":"C:\\a.exe"}`:        "process",
		`{"System":{"EventID":3,"Channel":"Microsoft-Windows-Sysmon/Operational"},"EventData":{"Image":"C:\\a.exe"}}`: "network",
		`{"Channel":"System","EventID":1,"Computer":"pc17"}`:                                                          "host",
	} {
		if got := fields(reader, line, Hints{}); !strings.Contains(got, "event.category="+want) {
			t.Errorf("%s: got %s, want the category %s", line, got, want)
		}
	}
}
