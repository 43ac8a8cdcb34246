package builtin

import (
	"slices"
	"testing"

	"fengsui/analyze/builtin"
	"fengsui/analyze/builtin/catalog"
	"fengsui/analyze/override"
	"fengsui/node/api"
	"fengsui/node/site/policy"
)

func TestADetectionThatAnOverrideDisablesIsOff(t *testing.T) {
	all := catalog.Detections()
	web := all[slices.IndexFunc(all, func(d builtin.Detection) bool { return d.Part == builtin.Web })].ID
	s := New(Config{})
	s.policies = []activePolicy{{switches: allOn()}}
	for text, want := range map[string][]string{
		"disable sigma:windows-credential-tool":                           {"windows-credential-tool"},
		"disable sigma:windows-mimikatz\nenable sigma:windows-mimi*":      nil,
		"disable 1:9115009\nlevel 9115009 low\nlevel 9115010 low":         {"9115009"},
		"disable 9115009-9115011\nenable 9115010":                         {"9115009", "9115011"},
		"disable alert:scenario:port-scan\ndisable alert:device:9115009":  {"port-scan"},
		"disable alert:web:" + web + "\nlevel alert:web:" + web + " high": {web},
	} {
		changes, problems := override.Parse(text)
		if problems != nil {
			t.Fatalf("Parse(%q) = %v", text, problems)
		}
		var overrides []Override
		for _, c := range changes {
			list := policy.Key{Issuer: "440106", Kind: policy.KindOverrides, Name: "local"}
			overrides = append(overrides, Override{Change: c, List: list})
		}
		s.SetOverrides(overrides)
		listing, err := s.List(api.BuiltinFilter{Select: "all"})
		if err != nil {
			t.Fatal(err)
		}
		var got []string
		for _, d := range listing.Detections {
			if !d.On {
				got = append(got, d.ID)
			}
		}
		countedOff := 0
		for _, g := range listing.Groups {
			countedOff += g.Total - g.On
		}
		if !slices.Equal(got, want) || countedOff != len(want) {
			t.Errorf("%q: got %v off and %d counted, want %v", text, got, countedOff, want)
		}
		for _, id := range want {
			if d, err := s.Detection(id); err != nil || d.On || OverrideListIn(d.OffBy) != "local" {
				t.Errorf("%s: got on %t by %q, %v, want off by the override local", id, d.On, d.OffBy, err)
			}
		}
	}
}

func TestASwitchThatMustFailIsInvalid(t *testing.T) {
	for body, wantOK := range map[string]bool{
		`{"on":false,"select":["signatures","Port-Scan"]}`: true,
		`{"on":false,"select":["signatures","nonesuch"]}`:  false,
		`{"on":true,"select":["sigma/nonesuch"]}`:          false,
		`{"on":true,"select":[]}`:                          false,
		`{"on":true,"select":"all"}`:                       false,
	} {
		if err := (SwitchValidator{}).Validate([]byte(body)); (err == nil) != wantOK {
			t.Errorf("Validate(%s) = %v, want accepted %t", body, err, wantOK)
		}
	}
}
