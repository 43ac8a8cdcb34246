package assets

import (
	"context"
	"fmt"
	"net/netip"
	"slices"
	"testing"
	"time"

	"fengsui/analyze/asset"
	"fengsui/capture/zone"
	"fengsui/node/soc/cases"
	"fengsui/node/storage/lwwstore/lwwstoretest"
)

// oneRegister stands for the register that a test is about. Its key is the name of a zone.
type oneRegister struct {
	records []cases.Record
	written []string
}

func (r *oneRegister) KeyedRecords(context.Context, string) ([]cases.Record, error) {
	return r.records, nil
}

func (r *oneRegister) Record(_ context.Context, _ cases.Caller, _ string, in cases.Entry) (cases.RecordList, error) {
	r.records = slices.DeleteFunc(r.records, func(old cases.Record) bool {
		return old.Fields[zoneField] == in.Fields[zoneField]
	})
	r.records = append(r.records, cases.Record{Fields: in.Fields})
	r.written = append(r.written, in.Fields[zoneField]+" "+in.Fields[kindField]+" "+in.Fields[membersField])
	return cases.RecordList{}, nil
}

func TestAMachineWithoutAnApprovedAdmissionIsFlagged(t *testing.T) {
	s, register := newSite(t, lwwstoretest.New(t, county)), &oneRegister{}
	s.cfg.Registers = register
	for _, ip := range []string{"10.0.0.1", "10.0.0.2", "10.0.0.5", "10.1.0.1", "10.1.0.2"} {
		must(0, s.AddSightings(asset.Sighting{Addr: addr(ip), Source: asset.Scan}))
	}
	s.register("10.0.0.2") // an entry of the directory is no approval
	s.register("10.0.0.9") // it is not on the network
	s.wantRows(Filter{Only: "unapproved"}, "")
	approved := cases.RecordDetails{Approved: time.Now()}
	for address, state := range map[string]cases.RecordDetails{
		"10.0.0.1":    approved,
		"10.0.0.5":    {Approved: time.Now(), Expired: true},
		"10.1.0.0/24": approved,
		"10.1.0.2":    {},
	} {
		register.records = append(register.records, cases.Record{
			Fields:        map[string]string{addressField: address},
			RecordDetails: state,
		})
	}
	s.wantRows(Filter{Only: "unapproved"}, "10.0.0.2 known, 10.0.0.5 unknown, 10.1.0.2 unknown")
}

func TestChangesOfTheConfiguredZonesAreLogged(t *testing.T) {
	register := &oneRegister{}
	office := zone.Zone{Name: "office", Networks: []netip.Prefix{netip.MustParsePrefix("10.1.0.0/16")}}
	wider, cloud := office, zone.Zone{Name: "cloud", VNIs: []uint32{7}}
	wider.VLANs = []uint16{12}
	kind := office.Kind.String()
	for _, start := range []struct {
		zones []zone.Zone
		want  []string
	}{
		{[]zone.Zone{office, cloud}, []string{"cloud " + kind + " vni:7", "office " + kind + " 10.1.0.0/16"}},
		{[]zone.Zone{office, cloud}, nil},
		{[]zone.Zone{wider}, []string{"cloud 已删除 ", "office " + kind + " 10.1.0.0/16 vlan:12"}},
		{[]zone.Zone{wider}, nil},
	} {
		register.written = nil
		b := &Service{cfg: Config{Node: "n1", Zones: start.zones, Registers: register}}
		if err := b.logZones(t.Context()); err != nil || fmt.Sprint(register.written) != fmt.Sprint(start.want) {
			t.Errorf("logged %q (%v), want %q", register.written, err, start.want)
		}
	}
}
