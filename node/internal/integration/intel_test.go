package integration

import (
	"encoding/binary"
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"fengsui/analyze/intel/claim"
	"fengsui/capture/packet"
	"fengsui/capture/packettest"
	"fengsui/node/api"
	"fengsui/node/feature/threatintel"
	"fengsui/node/feature/threatintel/hunt"
	"fengsui/node/feature/threatintel/threatintelmod"
)

// browse lets a node see three requests at a moment.
func (n *testNode) browse(at time.Time) {
	c := packettest.NewCapture()
	c.Now = at
	for host, ends := range map[string][2]string{
		"WWW.Bad.example": {"10.0.0.1:40000", "203.0.113.7:8080"},
		"n7.example":      {"10.0.0.1:40001", "198.51.100.9:80"},
		"six.example":     {"[fd00::1]:40002", "[2001:db8::7]:80"},
	} {
		c.TCP(netip.MustParseAddrPort(ends[0]), netip.MustParseAddrPort(ends[1])).Handshake().
			Send(packet.ToServer, []byte("GET /gate.php HTTP/1.1\r\nHost: "+host+"\r\n\r\n")).Send(packet.ToClient,
			[]byte("HTTP/1.1 204 OK\r\n\r\n")).Close()
	}
	path := filepath.Join(n.w.t.TempDir(), "a.pcap")
	sure(0, os.WriteFile(path, c.Pcap(binary.LittleEndian, false), 0o600))
	n.w.until("the replay", func() error {
		_, err := n.StartReplay(n.w.t.Context(), api.ReplayRequest{Path: path, OwnTime: true, Wait: true})
		return err
	})
}

func TestIndicatorsDescendAreHuntedAndTheirSightingsClimb(t *testing.T) {
	if testing.Short() {
		t.Skip("starts three nodes, one of them with engines")
	}
	t.Parallel()
	w, ctx := newWorld(t), t.Context()
	province := w.add("440000", "n1", "").start()
	city := w.add("440100",
		"n1", province.invite(api.InviteRequest{Purpose: "site", Site: "440100", Approve: true})).start()
	w.engine = []string{sure(os.Executable()), engineWord}
	county := w.add("440106",
		"n1", city.invite(api.InviteRequest{Purpose: "site", Site: "440106", Approve: true})).start()
	then := time.Now().Add(-41 * claim.Day)
	county.browse(then)
	w.until("the old events are stored", func() error {
		a, err := county.Query(ctx, api.QueryRequest{Expr: "url.domain:*", Store: "events", Count: true})
		return sameText(fmt.Sprint(a.Matched >= 3), "true", err)
	})
	decide := func(act, value, light string) {
		w.until(act, func() error {
			_, err := threatintelmod.DecideIntel.Call(ctx, province.Client, api.BodyOf(threatintel.Decision{
				Act:   act,
				Claim: claim.Claim{Value: value, Profile: claim.Profile{TLP: light}},
			}))
			return err
		})
	}
	seen := func(value string, live bool) {
		t.Helper()
		w.until("a sighting of "+value, func() error {
			d, err := threatintelmod.IntelEntry.Call(ctx, province.Client, threatintelmod.IntelEntryInput{Key: value})
			s := append(d.Sightings, threatintel.Sighting{})[0]
			return sameText(fmt.Sprint(d.SearchedSites, s.First.Sub(then).Round(time.Minute), s.Stored > 0, s.Hits > 0,
				s.Site), fmt.Sprint("[440106] 0s true ", live, "440106"), err)
		})
	}
	decide(threatintel.Add, "secret.example", claim.Red)
	byHand := []string{
		"203.0.113.7:8080", "bad.example", "www.bad.example:8080/gate.php", "198.51.100.0/24", "2001:db8::/32",
	}
	for _, value := range byHand {
		decide(threatintel.Add, value, "")
	}
	for _, value := range byHand {
		seen(value, false)
	}

	names := make([]string, hunt.MaxFilterValues+1)
	for i := range names {
		names[i] = fmt.Sprintf("n%d.example", i)
	}
	take := func(names []string) {
		w.until("the import", func() error {
			_, err := threatintelmod.ImportIntel.Call(ctx, province.Client, api.BodyOf(threatintel.Import{
				Source:  "cert",
				Content: []byte(strings.Join(names, "\n")),
				Replace: true,
			}))
			return err
		})
	}
	take(names)
	seen("n7.example", false)
	county.browse(time.Now())
	seen("n7.example", true)
	w.until("the alerts of the hunt and of the traffic", func() error {
		a, err := county.Query(ctx, api.QueryRequest{Expr: `threat.indicator.name:="domain:n7.example"`})
		return sameText(fmt.Sprint(len(a.Rows) >= 2), "true", err)
	})

	take(names[1:])
	decide(threatintel.Withdraw, "bad.example", "")
	w.until("the county forgets, and never knew the secret", func() error {
		found, err := threatintelmod.LookUp.Call(ctx, county.Client, api.BodyOf(threatintelmod.IntelValues{Values: []string{
			"n0.example", "bad.example", "secret.example", "n1.example",
		}}))
		got := ""
		for _, f := range found {
			got += fmt.Sprint(len(f.Entries))
		}
		return sameText(got, "0001", err)
	})
	w.until("the province knows that", func() error {
		st, err := province.PolicyStatus(ctx, "", threatintel.DocumentKind, threatintel.DocumentName)
		return sameText(fmt.Sprint(st.Policy.Sites), "map[applied:3]", err)
	})
}
