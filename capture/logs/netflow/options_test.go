package netflow

import (
	"math"
	"testing"
	"time"

	"fengsui/capture/event"
	"fengsui/capture/logs"
)

// lastFlow keeps the event that was given last.
type lastFlow struct {
	logs.Out
	e event.Event
}

func (l *lastFlow) Event(_ *logs.Sender, fill func(*event.Event) error) error {
	l.e = event.Event{}
	return fill(&l.e)
}

func (l *lastFlow) number(name event.Name) uint64 {
	if f := l.e.Find(name); f != nil {
		return f.Number()
	}
	return 0
}

func decoded(t *testing.T, datagrams ...[]byte) *lastFlow {
	t.Helper()
	out := &lastFlow{}
	d := decoder{out: out, exporters: map[string]*exporterState{}}
	for _, b := range datagrams {
		if wrong, err := d.decode(&logs.Sender{}, b); wrong != nil || err != nil {
			t.Fatal(wrong, err)
		}
	}
	return out
}

// field is an element with its value.
type field struct {
	element uint16
	value   any
}

func layout(fields []field) (template, data []byte) {
	for _, f := range fields {
		template, data = big(template, f.element, uint16(len(big(f.value)))), big(data, f.value)
	}
	return template, data
}

func message(version uint16, uptime uint32, sets ...any) []byte {
	body := big(sets...)
	if version == 9 {
		return big(version, uint16(len(sets)), uptime, uint32(at), uint32(1), uint32(7), body)
	}
	return big(version, uint16(16+len(body)), uint32(at), uint32(1), uint32(7), body)
}

func flow(version uint16, uptime uint32, fields ...field) []byte {
	template, data := layout(append(fields, field{1, uint32(15000)}, field{7, uint16(53)}))
	return message(version, uptime, set((version-9)*2, big(uint16(256), uint16(len(fields)+2), template)),
		set(256, data))
}

func option(version uint16, scope field, fields ...field) []byte {
	template, data := layout(append([]field{scope}, fields...))
	if version == 9 {
		return message(9, 0, set(1, big(uint16(300), uint16(4), uint16(4*len(fields)), template)), set(300, data))
	}
	return message(10, 0, set(3, big(uint16(300), uint16(1+len(fields)), uint16(1), template)), set(300, data))
}

func legacyFlow(interval uint16, uptime, first, last uint32) []byte {
	b := version5()
	copy(b[4:], big(uptime))
	copy(b[22:], big(interval))
	copy(b[44:], big(uint32(15000), first, last, uint16(53)))
	return b
}

func TestSampledFlowsAreMultiplied(t *testing.T) {
	system, process := field{1, uint32(0)}, field{143, uint32(1)}
	samplers := [][]byte{
		option(9, system, field{48, uint8(1)}, field{50, uint32(100)}),
		option(9, system, field{48, uint8(2)}, field{50, uint32(500)}),
	}
	port3 := option(9, field{2, uint32(3)}, field{34, uint32(64)})
	for name, c := range map[string]struct {
		send [][]byte
		rate uint64
	}{
		"version 5":           {[][]byte{legacyFlow(1<<14|1000, 9, 1, 2)}, 1000},
		"version 5 unsampled": {[][]byte{legacyFlow(0, 9, 1, 2)}, 0},
		"in the flow":         {[][]byte{flow(9, 0, field{34, uint32(20)})}, 20},
		"for the system":      {[][]byte{option(9, system, field{34, uint32(1000)}), flow(9, 0)}, 1000},
		"by sampler":          {append(samplers, flow(9, 0, field{48, uint8(1)})), 100},
		"by interface":        {[][]byte{port3, flow(9, 0, field{10, uint16(3)})}, 64},
		"another interface":   {[][]byte{port3, flow(9, 0, field{10, uint16(4)})}, 0},
		"interval and space": {
			[][]byte{option(10, process, field{305, uint32(1)}, field{306, uint32(99)}), flow(10, 0)}, 100,
		},
		"space of none": {
			[][]byte{option(10, process, field{305, uint32(1)}, field{306, uint32(0)}), flow(10, 0)}, 0,
		},
		"n of N": {
			[][]byte{
				option(10, field{302, uint64(5)}, field{309, uint32(2)}, field{310, uint32(512)}),
				flow(10, 0, field{302, uint64(5)}),
			},
			256,
		},
		"probability": {[][]byte{option(10, process, field{311, 0.001}), flow(10, 0)}, 1000},
		"no number":   {[][]byte{option(10, process, field{311, math.NaN()}), flow(10, 0)}, 0},
	} {
		got := decoded(t, c.send...)
		if got.number(event.FlowSamplingRate) != c.rate || got.number(event.SourceBytes) != 15000*max(c.rate, 1) ||
			got.number(event.SourcePort) != 53 {
			t.Errorf("%s: rate %d, %d bytes, port %d", name, got.number(event.FlowSamplingRate),
				got.number(event.SourceBytes), got.number(event.SourcePort))
		}
	}
}

func TestRelativeTimes(t *testing.T) {
	const beforeWrap, boot = uint32(math.MaxUint32 - 3999), uint64(at-60) * 1000
	uptimes := []field{{22, uint32(50000)}, {21, uint32(59000)}}
	for name, c := range map[string]struct {
		send [][]byte
		ago  int64 // seconds from the flow's end to its export
	}{
		"version 5 wraps": {[][]byte{legacyFlow(0, 6000, beforeWrap, 5000)}, 1},
		"version 9 wraps": {[][]byte{flow(9, 6000, field{22, beforeWrap}, field{21, uint32(5000)})}, 1},
		"header behind":   {[][]byte{flow(9, 58000, uptimes...)}, -1},
		"start in an option": {
			[][]byte{option(10, field{143, uint32(1)}, field{160, boot}), flow(10, 0, uptimes...)}, 1,
		},
		"start long ago": {
			[][]byte{option(10, field{143, uint32(1)}, field{160, boot - 1<<32}), flow(10, 0, uptimes...)},
			1,
		},
		"start in the flow":  {[][]byte{flow(10, 0, uptimes[0], uptimes[1], field{160, boot})}, 1},
		"start unknown":      {[][]byte{flow(10, 0, uptimes...)}, 0},
		"before the export":  {[][]byte{flow(10, 0, field{158, uint32(12e6)}, field{159, uint32(3e6)})}, 3},
		"start and duration": {[][]byte{flow(10, 0, field{150, uint32(at - 11)}, field{161, uint32(9000)})}, 2},
	} {
		got := decoded(t, c.send...)
		if got.e.Time != (at-c.ago)*1e9 || time.Duration(got.number(event.EventDuration)) != 9*time.Second {
			t.Errorf("%s: ends %v before its export, lasts %v", name, time.Duration(at*1e9-got.e.Time),
				time.Duration(got.number(event.EventDuration)))
		}
	}
}
