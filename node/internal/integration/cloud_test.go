package integration

import (
	"encoding/binary"
	"errors"
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"testing"
	"time"

	"fengsui/analyze/sigma"
	"fengsui/capture/logs/tail"
	"fengsui/capture/packettest"
	"fengsui/capture/zone"
	"fengsui/node"
	"fengsui/node/api"
	"fengsui/node/config"
	"fengsui/node/feature/cloud"
	"fengsui/node/feature/cloud/cloudmod"
	"fengsui/node/feature/cloud/provider/providertest"
	"fengsui/node/site/policy"
)

// overlayCapture is what a compute node's tunnels carry: in each of the four views a harmless datagram, and one, two,
// three and four attacks.
func overlayCapture() []byte {
	c, end := packettest.NewCapture(), netip.MustParseAddrPort
	for view, from := range []string{"198.51.100.", "172.16.1.", "172.17.1.", "192.168.99."} {
		for i := range view + 2 {
			src, dst, inner := end(fmt.Sprint(from, 100+i, ":40000")), end("172.16.1.10:9"), packettest.NewCapture()
			inner.UDP(src, dst, []byte([]string{"hello", "exploit"}[min(i, 1)]))
			c.UDP(end("10.255.0.1:50000"), end("10.255.0.2:4789"),
				append([]byte{8, 0, 0, 0, 0, 0, 7, 0}, inner.Frames[0].Data...))
		}
	}
	return c.Pcap(binary.LittleEndian, false)
}

func TestAProbeOnAComputeNodeFillsTheFourViewsOfTheCloud(t *testing.T) {
	t.Parallel()
	w, ctx := newWorld(t), t.Context()
	city := w.add("440100", "n1", "").start()
	token := city.invite(api.InviteRequest{Purpose: "site", Site: "44010001", Approve: true})
	probe, in, pcap := w.plan("44010001", "n1", city.cfg.Listen), tail.New(), filepath.Join(w.dir, "overlay.pcap")
	in.Paths = []string{filepath.Join(w.dir, "auth.log")}
	probe.cfg.Probe, probe.cfg.Inputs = true, []config.Input{{Name: "auth", Type: "file", Run: in}}
	probe.cfg.Zones = sure(zone.Parse("zones",
		"school/vpc-portal in-vpc vni:7 172.16.0.0/16\ntax/main in-vpc 172.17.0.0/16\nschool/admin management 192.168.99.0/24\n"))
	sure(0, node.Init(ctx, probe.cfg, node.InitOptions{Token: token, Logger: w.log}))
	probe.start()
	for kind, body := range map[string][]byte{
		policy.KindRuleset: []byte(`alert udp any any -> any 9 (msg:"exploit"; content:"exploit"; sid:1;)`),
		policy.KindSigma:   sigma.Bundle([]sigma.File{{Name: "ssh.yml", Text: []byte(sigmaRules)}}),
	} {
		w.until("the "+kind, func() error {
			_, err := city.IssuePolicy(ctx, api.PolicyRequest{Kind: kind, Name: "base", Body: body})
			return err
		})
		probe.applied(kind, "base", 1, "applied", "44010001/n1")
	}
	shows := func(want string) {
		t.Helper()
		w.until("flows and alerts by view", func() error {
			p, err := cloudmod.CloudPosture.Call(ctx, city.Client, cloud.Filter{})
			got := ""
			for _, v := range p.Views {
				got += fmt.Sprint(v.Flows, "/", v.Alerts[0]+v.Alerts[1]+v.Alerts[2]+v.Alerts[3], " ")
			}
			if got != want {
				return errors.Join(err, fmt.Errorf("they are %q, want %q", got, want))
			}
			return nil
		})
	}

	school := cloud.Tenant{Name: "教育局", Platform: "市政务云", Access: providertest.Serve(t, "huawei")}
	school.ID = "school"
	sure(0, cloudmod.SaveTenant.Do(ctx, city.Client, api.BodyOf(school)))
	shows("0/0 0/1 0/0 0/1 ") // the cloud's own finding, and its audit trail stopped

	sure(0, os.WriteFile(pcap, overlayCapture(), 0o600))
	sure(probe.StartReplay(ctx, api.ReplayRequest{Path: pcap, Rebase: true, Wait: true}))
	probe.stop() // which writes down its flows without waiting for the minute
	probe.start()
	shows("2/1 3/3 4/3 5/5 ")

	line := time.Now().UTC().Format(time.RFC3339) +
		" compute-7 sshd[7]: Accepted password for %s from 192.168.99.5 port 4711 ssh2\n"
	sure(0, os.WriteFile(in.Paths[0], fmt.Appendf(nil, line+line, "ops", "root"), 0o600))
	shows("2/1 3/3 4/3 5/6 ")
	probe.stop()
	city.stop()
	w.nothingInClear(school.Secret)
}
