package integration

import (
	"bytes"
	"context"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"fengsui/capture/flow"
	"fengsui/capture/packettest"
	"fengsui/node/api"
	"fengsui/node/feature/doctor/doctormod"
	"fengsui/node/siem/records/recordsmod"
	"fengsui/node/site/policy"
	"fengsui/node/soc/dashboard/dashboardmod"
	"fengsui/node/soc/dispatch/dispatchmod"
	"fengsui/node/soc/notify"
	"fengsui/node/soc/triage"
	"fengsui/node/soc/triage/triagemod"
)

func spotsOf(list []api.BlindSpot) string {
	var words []string
	for _, s := range list {
		words = append(words, s.ID+" "+s.Severity)
	}
	return strings.Join(words, ", ")
}

// local makes a call at the node's socket, and decodes the answer whatever its status.
func (n *testNode) local(method, path string, body io.Reader, answer any) int {
	n.w.t.Helper()
	c := http.Client{
		Transport: &http.Transport{
			DisableKeepAlives: true,
			DialContext: func(ctx context.Context, _, _ string) (net.Conn, error) {
				return (&net.Dialer{}).DialContext(ctx, "unix", n.cfg.Socket())
			},
		},
	}
	res, err := c.Do(sure(http.NewRequestWithContext(n.w.t.Context(), method, "http://node"+path, body)))
	if err != nil {
		n.w.t.Fatal(err)
	}
	defer res.Body.Close()
	sure(0, json.NewDecoder(res.Body).Decode(answer))
	return res.StatusCode
}

func TestABlindNodeSaysSoAndTheSelfTestSaysWhereItStops(t *testing.T) {
	t.Parallel()
	w, ctx := newWorld(t), t.Context()
	city := w.add("440100", "n1", "").start()
	county := w.add("440106",
		"n1", city.invite(api.InviteRequest{Purpose: "site", Site: "440106", Approve: true})).start()
	w.until("the link", func() error {
		if s := sure(county.Status(ctx)); !s.Parent.Connected {
			return fmt.Errorf("%+v", s.Parent)
		}
		return nil
	})
	const blind = "no_source blind, no_rules blind, no_notification blind, nobody_on_duty blind"
	health := sure(county.Health(ctx))
	if got := spotsOf(sure(county.Status(ctx)).BlindSpots); got != blind || spotsOf(health.BlindSpots) != blind {
		t.Errorf("status: %s; health: %s", got, spotsOf(health.BlindSpots))
	}
	if got := spotsOf(sure(city.Status(ctx)).BlindSpots); !strings.Contains(got, "no_source note") {
		t.Errorf("a city needs no source: %s", got)
	}
	if !bytes.Contains(sure(county.Metrics(ctx)), []byte(`fengsui_blind_spots{severity="blind"} 4`)) {
		t.Error("the metrics do not count four")
	}
	if !slices.ContainsFunc(sure(doctormod.Diagnose.Call(ctx, county.Client, api.NoInput{})).Findings,
		func(f api.Finding) bool {
			return f.ID == "sources" && f.State == api.Missing && f.Advice.ZH != ""
		}) {
		t.Error("the doctor misses no source")
	}

	expect := func(want string, timeout time.Duration) api.SelfTest {
		t.Helper()
		r := sure(doctormod.SelfTest.Call(ctx, county.Client, api.BodyOf(api.SelfTestRequest{Timeout: timeout})))
		var got []string
		for _, s := range r.Stages {
			got = append(got, s.State)
		}
		if strings.Join(got, " ") != want || r.Passed == strings.Contains(want, "failed") {
			t.Fatalf("want %s: %+v", want, r)
		}
		return r
	}
	expect("failed passed not_set_up passed", time.Minute)
	county.switchBuiltin(api.BuiltinSwitch{On: true, Select: []string{"all"}})
	w.until("the rules", func() error {
		if d := county.detection(); d.Scenarios == 0 {
			return fmt.Errorf("%+v", d)
		}
		return nil
	})
	var drop notify.Channel
	drop.ID, drop.Kind, drop.Address = "drop", "file", t.TempDir()
	sure(0, dispatchmod.SaveChannel.Do(ctx, county.Client, api.BodyOf(drop)))
	r := expect("passed passed passed passed", time.Minute)
	if letters := sure(filepath.Glob(filepath.Join(drop.Address, "*"))); len(letters) != 1 ||
		!bytes.Contains(sure(os.ReadFile(letters[0])), []byte(r.ID)) {
		t.Errorf("letters: %v", letters)
	}
	for _, n := range []*testNode{county, city} {
		var s api.Situation
		n.local("GET", dashboardmod.RouteSituation, nil, &s)
		if len(sure(n.Alerts(ctx, api.AlertFilter{})).Alerts)+
			len(sure(triagemod.AlertGroups.Call(ctx, n.Client, triage.Query{Filter: triage.Filter{Limit: 9}})).Groups)+
			len(s.Sites) > 0 {
			t.Errorf("the test event counts as an alert at %s", n.cfg.Site)
		}
	}
	city.stop()
	drop.ID, drop.Address = "broken", "/dev/null/drop"
	sure(0, dispatchmod.SaveChannel.Do(ctx, county.Client, api.BodyOf(drop)))
	expect("passed passed failed failed", 3*time.Second)
}

func TestAnUploadedCaptureIsShownUnderOneTime(t *testing.T) {
	t.Parallel()
	w, ctx := newWorld(t), t.Context()
	w.engine = []string{sure(os.Executable()), engineWord}
	n := w.add("440106", "n1", "").start()
	w.until("the rule", func() error {
		_, err := n.IssuePolicy(ctx, api.PolicyRequest{
			Kind: policy.KindRuleset,
			Name: "r",
			Body: []byte(`alert http any any -> any any (msg:"evil"; http.uri; content:"/evil"; sid:1;)`),
		})
		return err
	})
	n.applied(policy.KindRuleset, "r", 1, "applied", "440106/n1")
	c := packettest.NewCapture()
	captured, began := time.Now().Add(-50*time.Hour).Truncate(time.Second), time.Now()
	c.Now = captured
	c.TCP(packettest.Client, packettest.Server).Handshake().Send(flow.ToServer,
		[]byte("GET /evil HTTP/1.1\r\nHost: h\r\n\r\n")).Close()
	c.Frames[0].Data, c.Frames[1].Data = c.Frames[1].Data, c.Frames[0].Data

	var refusal api.Problem
	if code := n.local("POST", api.RouteReplayUpload+"?name=a.txt", strings.NewReader(strings.Repeat("text ", 9)),
		&refusal); code != http.StatusBadRequest || !strings.Contains(refusal.Message, "neither pcap nor pcapng") {
		t.Errorf("a text: %d %+v", code, refusal)
	}
	var r api.Replay
	n.local("POST", api.RouteReplayUpload+"?name=a.pcap", bytes.NewReader(c.Pcap(binary.LittleEndian, false)), &r)
	if r.State != "done" || r.Committed != 1 || !r.First.Equal(captured) || spotsOf(r.Hints) != "synack_first note" {
		t.Fatalf("%+v", r)
	}
	alerts := sure(n.Alerts(ctx, api.AlertFilter{Since: began})).Alerts
	if len(alerts) != 1 || alerts[0].Time.Sub(captured).Abs() > time.Second || alerts[0].When().Before(began) {
		t.Fatalf("alerts since the upload: %+v", alerts)
	}
	if groups := sure(triagemod.AlertGroups.Call(ctx, n.Client,
		triage.Query{
			Filter: triage.Filter{From: began, Limit: 9},
		})).Groups; len(groups) != 1 || groups[0].First.Before(began) {
		t.Errorf("groups: %+v", groups)
	}
	var s api.Situation
	if n.local("GET", dashboardmod.RouteSituation, nil, &s); s.Sites["440106"].Hour == (api.Levels{}) {
		t.Errorf("the last hour has no alert: %+v", s.Sites)
	}
	w.until("events and alerts under the time of the upload", func() error {
		for store, want := range map[string]uint64{"events": 2, "alerts": 1} { // the request and its flow
			found, err := n.Query(ctx, api.QueryRequest{
				Expr:  "fengsui.time.claimed:" + captured.UTC().Format(`"2006-01-02T15"*`),
				Store: store,
				Since: began,
			})
			if err != nil || found.Matched != want {
				return fmt.Errorf("%d %s: %w", found.Matched, store, err)
			}
		}
		return nil
	})
	w.until("the audit", func() error {
		lines, err := recordsmod.Audit.Call(ctx, n.Client, api.AuditFilter{Limit: 100})
		if text := fmt.Sprint(lines); !strings.Contains(text, "capture a.pcap") ||
			!strings.Contains(text, "capture a.txt") {
			return fmt.Errorf("%s: %w", text, err)
		}
		return nil
	})
}
