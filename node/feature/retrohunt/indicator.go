package retrohunt

import (
	"net/netip"
	"time"

	"fengsui/analyze/intel"
	"fengsui/analyze/intel/claim"
	"fengsui/capture/event"
	"fengsui/node/api"
	"fengsui/node/feature/threatintel/hunt"
)

// ForIndicator returns the target that finds the events with an indicator, which need not be in the library. kind may
// be empty, unless the value's form fits several kinds.
func ForIndicator(kind, value string) (Target, error) {
	parsed, err := claim.Parse(kind, value)
	if err != nil {
		return Target{}, api.Problemf(api.CodeBadRequest, "", "%v", err)
	}
	expr := hunt.Query(parsed)
	finder := singleFinder{value: parsed.LookupValue()}
	var isKnown bool
	finder.indicator.Kind, isKnown = intel.KindOf(parsed.Kind)
	if !isKnown || !hunt.IsSearchable(parsed.Kind) || expr == "" {
		return Target{}, api.Problemf(api.CodeBadRequest, "",
			"patterns, mail addresses and SHA-512 digests cannot be searched in stored events")
	}
	if finder.indicator.Kind == intel.CIDR {
		finder.network, _ = netip.ParsePrefix(parsed.Value) // claim.Parse has checked it
	}
	return Target{
		Searches:   []Search{{Store: "events", Expr: expr}, {Store: "logs", Expr: expr}},
		findHost:   finder.findHost,
		kind:       parsed.Kind,
		newMatcher: func(hit func(time.Time)) matcher { return &indicatorMatcher{finder: &finder, hit: hit} },
	}, nil
}

// singleFinder is an intel.Finder that holds one indicator.
type singleFinder struct {
	indicator intel.Indicator
	value     string
	network   netip.Prefix // valid only for a network
}

// Count implements intel.Finder.
func (f *singleFinder) Count(kind intel.Kind) int {
	if kind == f.indicator.Kind {
		return 1
	}
	return 0
}

// Find implements intel.Finder.
func (f *singleFinder) Find(kind intel.Kind, value []byte) *intel.Indicator {
	if kind == f.indicator.Kind && string(value) == f.value {
		return &f.indicator
	}
	return nil
}

// FindAddr implements intel.Finder.
func (f *singleFinder) FindAddr(address netip.Addr) *intel.Indicator {
	if f.network.Contains(address.Unmap()) {
		return &f.indicator
	}
	return f.Find(intel.IP, []byte(address.Unmap().String()))
}

// findHost returns the host that has met the indicator in an event. A connection that came from it has none.
func (f *singleFinder) findHost(e *event.Event) (netip.Addr, string) {
	address, name := hunt.FindClient(e)
	if address.IsValid() && f.FindAddr(address) != nil {
		return netip.Addr{}, ""
	}
	return address, name
}

type indicatorMatcher struct {
	finder intel.Finder
	hit    func(time.Time)
}

func (m *indicatorMatcher) check(e *event.Event) (matches bool) {
	seeker := intel.Seeker{In: m.finder, Found: func(*intel.Indicator, string) { matches = true }}
	for _, place := range intel.Places() {
		seeker.At(place, e)
	}
	seeker.SeekListedDigests(e)
	if matches {
		m.hit(e.When())
	}
	return matches
}

func (*indicatorMatcher) finish() {}
