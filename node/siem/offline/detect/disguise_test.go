package detect

import (
	"encoding/binary"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"fengsui/analyze/alert"
	"fengsui/capture/packettest/disguise"
)

const disguiseRules = `alert http any any -> any any (msg:"uri"; flow:established,to_server; http.uri; content:"/evil-marker"; sid:1;)
alert tcp any any -> any any (msg:"raw stream"; flow:established,to_server; content:"evil-marker"; sid:2;)
alert http any any -> any any (msg:"response"; flow:established,to_client; http.response_body; content:"uid=0"; sid:3;)
alert tcp any any -> any any (msg:"raw response"; flow:established,to_client; content:"uid=0"; sid:4;)
alert tcp any any -> any any (msg:"no flow keyword"; content:"evil-marker"; sid:5;)
`

// TestDisguises plays the disguises and holds the alerts against testdata/disguises.txt, case by case. Where ours
// differ from Suricata's on purpose, a fourth column has them.
func TestDisguises(t *testing.T) {
	want := readDisguises(t)
	dir := t.TempDir()
	rules := filepath.Join(dir, "test.rules")
	if err := os.WriteFile(rules, []byte(disguiseRules), 0o600); err != nil {
		t.Fatal(err)
	}
	var agree, more, other int
	for _, c := range disguise.Cases() {
		w, got := want[c.Name], playDisguise(t, dir, rules, c)
		if w == nil {
			t.Errorf("%s is not in testdata/disguises.txt: %s", c.Name, got)
			continue
		}
		if ours := w[2]; got != ours {
			t.Errorf("%s: %s, want %s (Suricata %s, taken by a host: %s)", c.Name, got, ours, w[0], w[1])
		}
		switch {
		case w[0] == "-":
		case got == w[0]:
			agree++
		case got[0] > w[0][0] && w[1] != "no":
			more++
		default:
			other++
		}
	}
	t.Logf("%d as Suricata, %d see more, %d differ: %.1f %%", agree, more, other,
		100*float64(agree)/float64(agree+other))
}

// readDisguises returns Suricata's counts, the host's word and our counts where they differ, by case.
func readDisguises(t *testing.T) map[string][]string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join("testdata", "disguises.txt"))
	if err != nil {
		t.Fatal(err)
	}
	want := map[string][]string{}
	for line := range strings.Lines(string(text)) {
		if f := strings.Fields(line); len(f) >= 3 && f[0] != "#" {
			if len(f) == 3 {
				f = append(f, f[1])
			}
			want[f[0]] = f[1:]
		}
	}
	return want
}

// playDisguise returns how often each of the five signatures alerted.
func playDisguise(t *testing.T, dir, rules string, c disguise.Case) string {
	t.Helper()
	s := &settings{
		rules:             []string{rules},
		externalNet:       "!$HOME_NET",
		validateChecksums: true,
		midstream:         c.Midstream,
		asyncOneSide:      c.Async,
	}
	set, _, err := load(s)
	if err != nil {
		t.Fatal(err)
	}
	name := filepath.Join(dir, "input.pcap")
	if err := os.WriteFile(name, c.Capture.Pcap(binary.LittleEndian, true), 0o600); err != nil {
		t.Fatal(err)
	}
	var got [5]int
	if _, err := Traffic(t.Context(), set, []string{name}, s.pipeline(), func(a *alert.Alert) error {
		got[a.SID-1]++
		return nil
	}); err != nil {
		t.Errorf("%s: %v", c.Name, err)
	}
	return strings.Trim(strings.ReplaceAll(fmt.Sprint(got), " ", ","), "[]")
}
