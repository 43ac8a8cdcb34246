package integration

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"os"
	"slices"
	"testing"
	"time"

	"fengsui/analyze/alert"
	"fengsui/node"
	"fengsui/node/api"
	"fengsui/node/auth/user"
	"fengsui/node/config"
	"fengsui/node/feature/cloud"
	"fengsui/node/feature/cloud/cloudmod"
	"fengsui/node/feature/cloud/provider/providertest"
	"fengsui/node/feature/upstream"
	"fengsui/node/feature/upstream/upstreammod"
	"fengsui/node/siem/alertcodec/alertrecord"
	"fengsui/node/siem/records"
	"fengsui/node/site/thirdparty/thirdpartymod"
	"fengsui/node/soc/triage"
	"fengsui/node/storage/ingest"
)

// offerProbes commits distinct alerts, every third of which is urgent.
func (n *Node) offerProbes(t *testing.T, count int) {
	t.Helper()
	var job ingest.Job
	for i := range count {
		a := &alert.Alert{
			ID: n.Intake.NewID(), Time: time.Now(), Detector: alert.Signature, SID: 7, Msg: "probe", Severity: 1 + i%3, Count: 1,
			Src: netip.AddrPortFrom(netip.AddrFrom4([4]byte{198, 18, byte(i >> 8), byte(i)}), 40000),
			Dst: netip.MustParseAddrPort("10.1.8.5:80"),
		}
		class, r, err := alertrecord.Encode(a, n.Site, "n1", a.Time)
		if err == nil {
			err = n.Intake.Put(t.Context(), ingest.Record{Class: class, Record: r}, &job)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	sure(0, job.Wait(t.Context()))
}

// checkFollowers returns an error unless the followers that are due are these, and have no alerts left to read.
func (n *Node) checkFollowers(want ...string) error {
	var got []string
	for _, lag := range n.records.Feed.ListLags() {
		if lag.Alerts == 0 {
			got = append(got, lag.Follower)
		}
	}
	slices.Sort(got)
	if !slices.Equal(got, want) {
		return fmt.Errorf("the followers that have caught up are %q, want %q", got, want)
	}
	return nil
}

func TestEachAlertIsDecodedOnceWithAllFeaturesOn(t *testing.T) {
	t.Parallel()
	w, ctx := newWorld(t), t.Context()
	receiver := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { _, _ = io.Copy(io.Discard, r.Body) }))
	defer receiver.Close()
	broken := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(http.StatusServiceUnavailable)
	}))
	defer broken.Close()

	platform, site := w.add("440000", "n1", ""), w.add("440100", "n1", "")
	platform.cfg.Console.Listen = "127.0.0.1:0"
	platform.start()
	site.cfg.Share = []config.Share{
		{Name: "down", Type: "webhook", To: broken.URL, What: []string{"alerts"}},
		{Name: "soc", Type: "webhook", To: receiver.URL, What: []string{"alerts"}},
	}
	n := sure(open(&site.cfg, node.Options{Logger: w.log, Engine: []string{sure(os.Executable()), engineWord}, Raft: patientLeaders}))
	n.Start()
	defer func() { _ = n.Stop() }()

	var invited thirdpartymod.PlatformInvitation
	w.until("an invitation", func() (err error) {
		request := thirdpartymod.PlatformRequest{Site: "440100", Name: "广州市"}
		invited, err = thirdpartymod.InvitePlatform.Call(ctx, platform.Client, api.BodyOf(request))
		return err
	})
	w.until("a unit", func() error {
		return site.SetGroup(ctx, user.Group{Name: "health", Roles: []user.Role{}, Networks: []string{"10.1.8.0/24"}})
	})
	sure(upstreammod.Join.Call(ctx, site.Client, api.BodyOf(upstream.JoinPlatformRequest{
		URL: sure(platform.Status(ctx)).Console, Roots: sure(platform.SiteRoot(ctx)).SM2, Invitation: invited.Invitation,
		PlatformPermissions: upstream.PlatformPermissions{Upload: []string{"alert"}},
	})))
	tenant := cloud.Tenant{Name: "教育局", Platform: "市政务云", Access: providertest.Serve(t, "huawei")}
	tenant.ID = "school"
	sure(0, cloudmod.SaveTenant.Do(ctx, site.Client, api.BodyOf(tenant)))
	w.until("the event store", site.storeListens)

	const probes = 300
	n.offerProbes(t, probes)
	w.until("all followers but the target that is down", func() error {
		// These three read only when they are asked.
		_, cloudErr := cloudmod.CloudPosture.Call(ctx, site.Client, cloud.Filter{})
		_, listErr := n.triage().Service.List(ctx, triage.Person{}, triage.Filter{From: time.Now().Add(-time.Hour), Limit: 1})
		lastHour := getAnswer[api.Situation](site, "/situation", "").Sites["440100"].Hour
		if counted := lastHour[0] + lastHour[1] + lastHour[2] + lastHour[3]; counted < probes {
			return fmt.Errorf("the home page has %d alerts, want at least %d", counted, probes)
		}
		return errors.Join(cloudErr, listErr, n.checkFollowers(
			"copy 1 of the event store", "forwarding to soc", "the alert lists of units", "the daily totals",
			"the sharing of intelligence", "the upload to the platform above", "the verdicts on hosts"))
	})
	decoded := n.records.Reader.CountDecoded()
	if committed := records.Start().CountUntil(sure(n.records.Reader.EndPosition())); decoded < probes || decoded > committed {
		t.Errorf("%d alerts were decoded, want each of the %d once", decoded, committed)
	}
}
