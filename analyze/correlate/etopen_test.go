package correlate

import (
	"archive/tar"
	"cmp"
	"compress/gzip"
	"errors"
	"io"
	"net/netip"
	"os"
	"strings"
	"testing"

	"fengsui/analyze/alert"
	"fengsui/analyze/signature"
	"fengsui/internal/testenv"
)

func readArchive(t *testing.T, path string) (sources []signature.Source) {
	file, err := os.Open(path)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = file.Close() }()
	unpacked, err := gzip.NewReader(file)
	if err != nil {
		t.Fatal(err)
	}
	for archive := tar.NewReader(unpacked); ; {
		h, err := archive.Next()
		if errors.Is(err, io.EOF) {
			return sources
		} else if err != nil {
			t.Fatal(err)
		}
		text, err := io.ReadAll(archive)
		if err != nil {
			t.Fatal(err)
		}
		if strings.HasSuffix(h.Name, ".rules") {
			sources = append(sources, signature.Source{Name: h.Name, Text: string(text)})
		}
	}
}

// alertOf is the alert of a rule between two private addresses, without what the rule says of its target, and the side
// that it says.
func alertOf(m *signature.Meta, line string) (a *alert.Alert, target, aimedAt alert.Side) {
	a = &alert.Alert{
		Detector: alert.Signature,
		Msg:      m.Msg,
		Class:    m.Category,
		Metadata: m.Metadata(),
		Home:     m.Home,
		Client:   alert.SideSource,
	}
	client, server := uint16(50000), uint16(80)
	if strings.HasPrefix(line, "alert dns ") {
		server, a.AppProto = dnsPort, "dns"
	}
	if strings.Contains(line, "from_server") || strings.Contains(line, "to_client") ||
		a.AppProto == "dns" && m.Home == alert.SideDestination {
		a.Client, client, server = alert.SideDestination, server, client
	}
	a.Src, a.Dst = netip.AddrPortFrom(netip.MustParseAddr("10.0.0.1"), client),
		netip.AddrPortFrom(netip.MustParseAddr("10.0.0.2"), server)
	if strings.Contains(line, "flow:") || a.AppProto == "dns" { // or else it does not say who the client is
		aimedAt = victimRoleOf("", a.Metadata["attack_target"]).side(a.Client)
	}
	delete(a.Metadata, "attack_target")
	return a, alert.ParseSide(m.Target), aimedAt
}

// TestRolesOfETOpen hides target and attack_target, decides, and compares. With -v it lists where it differs.
func TestRolesOfETOpen(t *testing.T) {
	path := os.Getenv("FENGSUI_ET_OPEN")
	if path == "" {
		path = testenv.Data(t, "rules/etopen-suricata5-2025-08.tar.gz")
	}
	sources, lines := readArchive(t, path), map[string][]string{}
	for _, s := range sources {
		lines[s.Name] = strings.Split(s.Text, "\n")
	}
	set, _ := signature.Compile(sources, signature.Options{})
	for _, way := range []string{"one end outside", "both private", "both private, from an older node"} {
		type score struct{ same, unknown, opposite int }
		scores := map[string]score{}
		set.Rules(func(m *signature.Meta) {
			a, target, aimedAt := alertOf(m, lines[m.File][m.Line-1])
			inside := Private
			switch home := a.End(m.Home).Addr(); {
			case way == "one end outside" && home.IsValid():
				inside = func(at netip.Addr) bool { return at == home }
			case strings.HasSuffix(way, "older node"):
				a.Home, a.Client = alert.SideUnknown, alert.SideUnknown
			}
			want, by := cmp.Or(target, aimedAt), "target"
			if target == alert.SideUnknown {
				by = "attack_target"
			}
			s := scores[by]
			switch got := RolesOf(a, inside).Victim; {
			case want == alert.SideUnknown:
			case got == want:
				s.same++
			case got == alert.SideUnknown:
				s.unknown++
			default:
				s.opposite++
				t.Logf("%s | %s %s | home %s, client %s | %s | %s", way, by, want, m.Home, a.Client, m.Class, m.Msg)
			}
			scores[by] = s
		})
		for by, s := range scores {
			t.Logf("%s, by %s: %+v", way, by, s)
			if s.same == 0 || s.opposite*10 > s.same {
				t.Errorf("%s, by %s: too many are the wrong way round: %+v", way, by, s)
			}
		}
	}
}
