package api

import (
	"net/netip"
	"reflect"
	"testing"
	"time"
)

func TestSchemaNamesComeFromTheTable(t *testing.T) {
	table := readSchemaTable("# a comment\nMoment time.Time\nClockTimer time.Timer\nClockTicker time.Ticker\nOtherMonth time.Month\n")
	for want, goType := range map[string]reflect.Type{
		"Moment":        reflect.TypeFor[*time.Time](),
		"ClockLocation": reflect.TypeFor[time.Location](), // new, in a package with names
		"Prefix":        reflect.TypeFor[netip.Prefix](),  // new, in a new package
		"Empty":         reflect.TypeFor[struct{}](),
	} {
		if got := table.name(goType, ""); got != want {
			t.Errorf("%v is named %s, want %s", goType, got, want)
		}
	}
}
