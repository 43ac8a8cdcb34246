package cloud

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"fengsui/analyze/alert"
	"fengsui/analyze/asset"
	"fengsui/analyze/engine"
	"fengsui/capture/event"
	"fengsui/capture/zone"
	"fengsui/node/feature/cloud/provider/providertest"
	"fengsui/node/infra/background"
	"fengsui/node/soc/directory/directorytest"
	"fengsui/node/storage/docstore"
	"fengsui/node/storage/docstore/docstoretest"
	"fengsui/node/storage/lwwstore/lwwstoretest"
)

const county = "440106"

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

type site struct {
	*Service
	t      *testing.T
	now    time.Time
	found  *asset.Index
	alerts []*alert.Alert
	logs   int
	kinds  []string // category and outcome of each log
	full   error    // of the journal
}

func newSite(t *testing.T) *site {
	s, cards, swept := &site{t: t, now: time.Now(), found: asset.NewIndex()}, docstoretest.New(t), 0
	s.Service = New(Config{
		Site:          county,
		Node:          "n1",
		Docs:          cards,
		Observations:  lwwstoretest.New(t, county),
		Directory:     directorytest.County(t, cards).View,
		Zones:         must(zone.New(nil)),
		Jobs:          &background.Runner{},
		Logger:        slog.New(slog.DiscardHandler),
		SetDetector:   func(engine.Detector) {},
		Raise:         func(a *alert.Alert) { s.alerts = append(s.alerts, a) },
		KnownMachines: func() []*asset.Machine { return slices.Collect(s.found.All()) },
		AddSightings: func(all ...asset.Sighting) error {
			for _, one := range all {
				s.found.See(one)
			}
			return nil
		},
		Record: func(_ context.Context, b *event.Batch) error {
			if s.full == nil {
				s.logs += b.Len()
				for i := range b.Len() {
					s.kinds = append(s.kinds, kindOf(b, i))
				}
			}
			return s.full
		},
		Alerts: func(_ context.Context, _ time.Time, take func(Threat, map[string][]string)) (bool, error) {
			for ; swept < len(s.alerts); swept++ {
				a := s.alerts[swept]
				take(Threat{Origin: county, At: time.Now(), Level: int(a.Grade), Msg: a.Msg}, a.Metadata)
			}
			return true, nil
		},
	})
	return s
}

func (s *site) enter(id string, t Tenant) {
	t.ID, t.Name, t.Platform = id, id, "政务云"
	must(0, s.Save(s.t.Context(), t))
	must(0, s.updateZones())
	s.again(id)
}

func (s *site) again(id string) {
	s.now = s.now.Add(syncInterval)
	must(0, s.syncTenant(s.t.Context(), must(s.tenants.Get(id)), s.now))
}

// attack is an alert as a sensor labels it.
func (s *site) attack(msg, from, to string, vni uint32) {
	a := &alert.Alert{Msg: msg, Grade: alert.High, Metadata: map[string][]string{}}
	s.cfg.Zones.Path(netip.MustParseAddr(from), netip.MustParseAddr(to), 0, vni).Label(a.Metadata)
	s.alerts = append(s.alerts, a)
}

func wantHigh(t *testing.T, rows []*Stats, want string) {
	t.Helper()
	var got []string
	for _, f := range rows {
		got = append(got, fmt.Sprint(strings.TrimPrefix(f.Key, county+"/"), " ", f.Alerts[1]))
	}
	if strings.Join(got, ", ") != want {
		t.Errorf("%q, want %s", got, want)
	}
}

func TestACloudsOpenFindingsAlarmOnceAndItsSettledOnesNever(t *testing.T) {
	atEachCloud(t, func(t *testing.T, s *site, cloud *providertest.Server) {
		name := cloud.Provider
		s.full = errors.New("no room")
		s.enter("portal", Tenant{Access: cloud.Access})
		s.full = nil
		s.again("portal")
		s.again("portal")
		if c := must(s.Tenants())[0]; s.logs != 4 || len(s.alerts) != 2 || c.Reading.Failures != 0 ||
			c.Tenant.Secret != "" {
			t.Errorf("%s: %d logs, %d alerts, %+v", name, s.logs, len(s.alerts), c.Reading)
		}
		if m := s.found.At(netip.MustParseAddr("203.0.113.10")); m == nil || m.Addr().String() != "172.16.1.10" ||
			m.Zone != "portal/vpc-portal" {
			t.Errorf("%s: the machine behind the public address is %+v", name, m)
		}
		p := must(s.Posture(t.Context(), Filter{}))
		wantHigh(t, p.Views, "boundary 0, in-vpc 1, inter-vpc 0, management 1")
		wantHigh(t, append(p.Tenants, p.VPCs...), "portal 2, portal/vpc-portal 1")
	})
}

func TestACloudThatCannotBeReadAlarmsOnceAndKeepsItsMachines(t *testing.T) {
	s := newSite(t)
	s.enter("portal", Tenant{Access: providertest.Serve(t, "huawei")})
	changed := must(s.Tenants())[0].Tenant
	elsewhere := changed
	elsewhere.Endpoint = "https://198.51.100.1"
	if err := s.Save(t.Context(), elsewhere); !errors.Is(err, docstore.ErrInvalid) {
		t.Errorf("the stored key at another address: %v", err)
	}
	s.alerts, changed.Secret = nil, "revoked"
	s.enter("portal", changed)
	for _, want := range []int{0, 1, 1} {
		if s.again("portal"); len(s.alerts) != want {
			t.Errorf("%d alerts, want %d", len(s.alerts), want)
		}
	}
	if p := must(s.Posture(t.Context(), Filter{})); len(p.Instances) != 2 || !p.Tenants[0].SyncFailed {
		t.Errorf("%+v", p)
	}
}

func TestATenantSeesOnlyItsOwnThoughAddressesAreTheSame(t *testing.T) {
	s, same := newSite(t), []string{"172.16.0.0/16"}
	s.found.See(asset.Sighting{Addr: netip.MustParseAddr("10.9.0.1"), Zone: "school/data"})
	s.enter("school", Tenant{
		Unit: "教育局",
		VPCs: []VPC{{ID: "web", VNI: 1, Networks: same}, {ID: "data", Networks: []string{"10.9.0.0/24"}}},
	})
	s.enter("tax", Tenant{Unit: "网信办", VPCs: []VPC{{ID: "web", VNI: 2, Networks: same}}})
	s.enter("nosy", Tenant{Access: providertest.Serve(t, "tencent")}) // has a machine at 172.16.1.10
	s.alerts = nil
	s.attack("within the school", "172.16.1.9", "172.16.1.10", 1)
	s.attack("between its two", "172.16.1.9", "10.9.0.1", 1)
	s.attack("on the tax office", "198.51.100.7", "172.16.1.10", 2)
	s.attack("on nobody knows whom", "198.51.100.7", "172.16.1.10", 0)

	all := must(s.Posture(t.Context(), Filter{}))
	wantHigh(t, all.Platforms, "政务云 3")
	if n := all.Platforms[0].Instances; n != 3 {
		t.Errorf("%d machines, want two from the API and one from traffic", n)
	}
	wantHigh(t, all.Tenants, "school 2, tax 1, nosy 0")
	wantHigh(t, all.VPCs, "school/web 2, school/data 1, tax/web 1, nosy/vpc-portal 0")
	wantHigh(t, must(s.Posture(t.Context(), Filter{Within: county + "/school", View: "in-vpc"})).VPCs,
		"school/web 1, school/data 0")

	wantHigh(t, must(s.PostureOf(t.Context(), Filter{}, []string{"school"})).Views,
		"boundary 0, in-vpc 1, inter-vpc 1, management 0")
	wantHigh(t, must(s.PostureOf(t.Context(), Filter{}, []string{""})).Tenants, "")
	for _, within := range []string{"", "政务云", county + "/tax", county + "/tax/web", county + "/nosy"} {
		if text := string(must(json.Marshal(must(s.PostureOf(t.Context(), Filter{Within: within},
			[]string{"school"}))))); strings.Contains(text, "tax") || strings.Contains(text, "portal") {
			t.Errorf("within %q the school is told: %s", within, text)
		}
	}
}
