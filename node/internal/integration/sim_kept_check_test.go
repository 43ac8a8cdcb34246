package integration

import (
	"bytes"
	"fmt"
	"io"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"fengsui/analyze/evidence"
	"fengsui/node/feature/machinecheck/evidencefile"
	"fengsui/node/feature/machinecheck/filecheck"
	"fengsui/node/siem/alertcodec"
)

// writeWebShellEvidence returns the path of an evidence file with an old web shell. It is collected now.
func writeWebShellEvidence(t *testing.T, host, address string) string {
	shell := evidencefile.Item{Kind: evidencefile.Finding, Program: "/data/portal/up.php", Time: time.Now().AddDate(0, -3, 0)}
	shell.Analysis = &evidencefile.Analysis{IsMalicious: true, Trait: "php-eval", Technique: "T1505.003"}
	machine := evidencefile.Machine{Host: host, System: evidencefile.Linux, Collected: time.Now(), Addresses: []string{address}}
	var packed bytes.Buffer
	if err := evidencefile.NewWriter(&packed).Close(machine, []evidencefile.Item{shell}, nil); err != nil {
		t.Fatal(err)
	}
	path := filepath.Join(t.TempDir(), host+".evidence.zip")
	if err := os.WriteFile(path, packed.Bytes(), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

func TestOnlyItsSiteReadsAnEncryptedEvidenceFile(t *testing.T) {
	bubble(t, func(s *sim) {
		t := s.t
		city := s.add("440100", "n1", "")
		county := city.child("440106")
		county.ready()
		county.wantOutput("compromised program", "rules --out "+s.dir)
		rules := sure(filecheck.ReadRules(filepath.Join(s.dir, filecheck.RulesFileName)))
		content := sure(os.ReadFile(writeWebShellEvidence(t, "web1", "10.1.0.1")))
		var packed bytes.Buffer
		sure(rules.Recipient.Encrypt(&packed, func(w io.Writer) error {
			_, err := w.Write(content)
			return err
		}))
		file := filepath.Join(s.dir, "web1.evidence.enc")
		sure(0, os.WriteFile(file, packed.Bytes(), 0o600))

		for name, n := range map[string]*simNode{"check": county, "keep": city, "decrypt": city} {
			result := n.runCommand("compromised "+name, file, "")
			if result.err == nil || !strings.Contains(result.String(), `encrypted for site "440106"`) {
				t.Errorf("%s at %s: got %s, want a refusal that names the site", name, n.cfg.Site, result)
			}
		}
		county.backupAndRestore() // which changes the site's keys
		county.wantOutput("compromised keep", file, "Attached to: web1")
		county.wantOutput("compromised decrypt", file)
		if !bytes.Equal(sure(os.ReadFile(filepath.Join(s.dir, "web1.evidence.zip"))), content) {
			t.Error("the decrypted file differs from the collected one")
		}
		county.awaitOutput("audit list", "", "open-evidence-key")
	})
}

func TestKeptCheckListsItsSuspectHost(t *testing.T) {
	bubble(t, func(s *sim) {
		city := s.add("440100", "n1", "")
		county := city.child("440106")
		county.ready()
		expectHosts := func(want ...string) {
			s.pass(2 * time.Minute)
			for _, n := range []*simNode{county, city} {
				var got []string
				for _, h := range n.listHosts() {
					got = append(got, fmt.Sprintf("%s%s %s %s", h.HostName, h.Address, h.Certainty, h.State))
				}
				if slices.Sort(got); !slices.Equal(got, want) {
					t.Errorf("got the hosts %q, want %q", got, want)
				}
			}
		}
		file := writeWebShellEvidence(t, "web1", "10.1.0.1")
		county.wantOutput("compromised keep", file, "Attached to: web1")
		county.wantOutput("compromised keep", file, "Attached to: web1")
		expectHosts("web1 suspect open")
		city.wantOutput("compromised show", "web1", "/data/portal/up.php")

		older := writeWebShellEvidence(t, "web1", "10.1.0.1")
		s.pass(time.Minute)
		county.wantOutput("compromised act", "clean web1")
		county.wantOutput("compromised keep", file)
		county.wantOutput("compromised keep", older)
		expectHosts("web1 suspect cleaned")
		county.wantOutput("compromised keep", writeWebShellEvidence(t, "web1", "10.1.0.1"))
		county.raiseAlert(alertcodec.Known{}.Label(newCheckIn(netip.MustParseAddr("10.1.0.2"), evidence.Conclusive)))
		expectHosts("10.1.0.2 compromised open", "web1 suspect open")

		county.wantOutput("compromised keep", writeWebShellEvidence(t, "web2", "10.1.0.2"), "Attached to: 10.1.0.2")
		county.wantOutput("compromised keep", writeWebShellEvidence(t, "localhost", "10.1.0.3"), "Attached to: 10.1.0.3")
		expectHosts("10.1.0.2 compromised open", "10.1.0.3 suspect open", "web1 suspect open")
	})
}
