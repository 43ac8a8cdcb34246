package field

import (
	"fmt"
	"strconv"
	"strings"

	"fengsui/capture/flow"
	dnp3proto "fengsui/capture/proto/dnp3"
)

// dnp3Side returns the DNP3 application fragment in the direction that v inspects: the request or the response. Its
// Seen field is false if there is none.
func dnp3Side(v *View) *dnp3proto.Fragment { return &v.Tx.(*dnp3proto.Transaction).Side[v.Dir] }

// parseDNP3Indications parses the value of the rule keyword dnp3_ind:name[,name…]. The returned test matches a fragment
// that has any of the named internal indication flags.
func parseDNP3Indications(value string) (func(v *View) bool, error) {
	var want uint16
	for _, name := range strings.Split(value, ",") {
		bit, ok := dnp3proto.Indication(strings.TrimSpace(name))
		if !ok {
			return nil, fmt.Errorf("%q is not an internal indication flag", strings.TrimSpace(name))
		}
		want |= bit
	}
	return func(v *View) bool { f := dnp3Side(v); return f.Seen && f.Indications&want != 0 }, nil
}

// parseDNP3Object parses the value of the rule keyword dnp3_obj:group,variation. The returned test matches a fragment
// that contains such an object.
func parseDNP3Object(value string) (func(v *View) bool, error) {
	group, variation, ok := strings.Cut(value, ",")
	groupNumber, err := strconv.ParseUint(strings.TrimSpace(group), 10, 8)
	if !ok || err != nil {
		return nil, fmt.Errorf("want group,variation, both 0 to 255")
	}
	variationNumber, err := strconv.ParseUint(strings.TrimSpace(variation), 10, 8)
	if err != nil {
		return nil, fmt.Errorf("variation %q is not 0 to 255", strings.TrimSpace(variation))
	}
	want := dnp3proto.Object{Group: uint8(groupNumber), Variation: uint8(variationNumber)}
	return func(v *View) bool {
		for _, o := range dnp3Side(v).Objects {
			if o == want {
				return true
			}
		}
		return false
	}, nil
}

// dnp3 defines the rule keywords for DNP3. Each Get function returns the keyword's value number i. A fragment has only
// one value for each keyword, so only i == 0 succeeds.
func dnp3() Protocol {
	functionCodes := map[string]uint64{}
	dnp3proto.Functions(func(name string, code uint8) { functionCodes[name] = uint64(code) })
	// The keywords are evaluated only once the fragment has been parsed completely.
	need := After(dnp3proto.Done)
	return Protocol{
		App: flow.AppDNP3,
		Buffers: []Buffer{{
			Names: []string{"dnp3.data", "dnp3_data"}, Dirs: Both, Need: need,
			Get: func(v *View, i int, _ []byte) ([]byte, bool) { f := dnp3Side(v); return f.Data, i == 0 && f.Seen },
		}},
		Numbers: []Number{{
			Names: []string{"dnp3_func", "dnp3.func"}, Dirs: Both, Need: need, Max: 255, Words: functionCodes,
			Get: func(v *View, i int) (uint64, bool) { f := dnp3Side(v); return uint64(f.Function), i == 0 && f.Seen },
		}},
		Tests: []Test{
			{
				Names: []string{"dnp3_ind", "dnp3.ind"},
				Dirs:  ToClient,
				Need:  need,
				Value: ValueNeeded,
				Parse: parseDNP3Indications,
			},
			{
				Names: []string{"dnp3_obj", "dnp3.obj"},
				Dirs:  Both,
				Need:  need,
				Value: ValueNeeded,
				Parse: parseDNP3Object,
			},
		},
		Events: dnp3proto.Anomalies,
	}
}
