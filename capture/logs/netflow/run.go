package netflow

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/netsampler/goflow2/v2/decoders/netflow"
	"github.com/netsampler/goflow2/v2/decoders/netflowlegacy"

	"fengsui/capture/event"
	"fengsui/capture/logs"
	"fengsui/capture/packet"
)

// These limit the state that exporters can make a decoder hold. Source addresses can be forged, so a new exporter never
// evicts one that is still sending.
const (
	memoryMax         = 32 << 20
	exporterMemoryMax = 512 << 10
	templateCost      = 512 // approximate bytes, including the overhead of an exporter with no other template
	fieldCost         = 12
	exporterIdleMax   = 30 * time.Minute
)

type templateKey struct {
	version, id uint16
	domain      uint32
}

// exporterState holds the templates of one exporter, the device that sends flow records. exporterOptions holds the
// sampling rates and boot times that it has reported. costs is the estimated memory of each template, and memory is the
// total charged to the exporter.
type exporterState struct {
	netflow.NetFlowTemplateSystem
	exporterOptions
	decoder  *decoder
	exporter string
	costs    map[templateKey]int
	memory   int
	lastSeen time.Time
}

// AddTemplate implements netflow.NetFlowTemplateSystem. It rejects a template in which half or more of the fields have
// zero length. That includes templates whose whole record is empty, on which the library would loop forever.
func (s *exporterState) AddTemplate(version uint16, domain uint32, id uint16, template any) error {
	var fields []netflow.Field
	switch r := template.(type) {
	case netflow.TemplateRecord:
		fields = r.Fields
	case netflow.NFv9OptionsTemplateRecord:
		fields = append(slices.Clone(r.Scopes), r.Options...)
	case netflow.IPFIXOptionsTemplateRecord:
		fields = append(slices.Clone(r.Scopes), r.Options...)
	}
	empty := 0
	for _, f := range fields {
		if f.Length == 0 {
			empty++
		}
	}
	// A template without any fields is rejected too.
	if 2*empty >= len(fields) {
		return errors.New("a template whose records have no length")
	}
	key := templateKey{version, id, domain}
	cost := templateCost + fieldCost*len(fields)
	if err := s.reserveMemory(cost - s.costs[key]); err != nil {
		return err
	}
	s.costs[key] = cost
	// The decoder keeps an exporter's state only once the exporter has a template.
	s.decoder.exporters[s.exporter] = s
	return s.NetFlowTemplateSystem.AddTemplate(version, domain, id, template)
}

// reserveMemory counts delta bytes against the memory limits of the exporter and of the socket.
func (s *exporterState) reserveMemory(delta int) error {
	d := s.decoder
	switch {
	case s.memory+delta > exporterMemoryMax:
		return fmt.Errorf("the exporter's templates take more than %d KiB", exporterMemoryMax>>10)
	case d.memory+delta > memoryMax:
		return fmt.Errorf("the templates of all exporters take more than %d MiB", memoryMax>>20)
	}
	s.memory += delta
	d.memory += delta
	return nil
}

// decoder reads the datagrams of one socket.
type decoder struct {
	out       logs.Out
	exporters map[string]*exporterState // exporters that have at least one template
	memory    int
	lastSweep time.Time
	packet    packet.Packet // reused to decode sFlow samples
}

func (d *decoder) handleDatagram(from *logs.Sender, datagram *logs.Datagram) error {
	decodeErr, err := d.decode(from, datagram.Bytes)
	if decodeErr != nil {
		from.Malformed("flow record", []byte(decodeErr.Error()), time.Now())
	}
	return err
}

// decode passes every flow in a datagram to d.out. decodeErr describes a malformed datagram, and err is a failure of
// d.out.
func (d *decoder) decode(from *logs.Sender, b []byte) (decodeErr, err error) {
	if len(b) < 4 {
		return errors.New("it is too short"), nil
	}
	// emitFlow sends one flow event to d.out, and calls fill to set its fields. After the first failure, which it
	// stores in err, it does nothing.
	emitFlow := func(fill func(*event.Event)) {
		if err == nil {
			err = d.out.Event(from, func(e *event.Event) error {
				e.Kind = event.KindFlow
				e.Class = event.ClassTraffic
				fill(e)
				return nil
			})
		}
	}
	r := bytes.NewBuffer(b)
	switch version := binary.BigEndian.Uint16(b); {
	case version == 5:
		var p netflowlegacy.PacketNetFlowV5
		decodeErr = netflowlegacy.DecodeMessageVersion(r, &p)
		if decodeErr == nil {
			for i := range p.Records {
				emitFlow(func(e *event.Event) { fillFlowV5(e, &p, &p.Records[i]) })
			}
		}
	case version == 9:
		var p netflow.NFv9Packet
		state := d.stateOf(from.Name)
		decodeErr = netflow.DecodeMessageVersion(r, state, &p, nil)
		state.addFlows(version, p.SourceId, p.FlowSets, exporterClock{
			exportTime: time.Unix(int64(p.UnixSeconds), 0),
			uptime:     p.SystemUptime,
			hasUptime:  true,
		}, emitFlow)
	case version == 10:
		var p netflow.IPFIXPacket
		state := d.stateOf(from.Name)
		decodeErr = netflow.DecodeMessageVersion(r, state, nil, &p)
		state.addFlows(version, p.ObservationDomainId, p.FlowSets,
			exporterClock{exportTime: time.Unix(int64(p.ExportTime), 0)}, emitFlow)
	// sFlow has a 32-bit version number, whereas NetFlow and IPFIX (version 10) have 16 bits.
	case binary.BigEndian.Uint32(b) == 5:
		decodeErr = d.decodeSFlow(b, emitFlow)
	default:
		decodeErr = fmt.Errorf("version %d is not known", version)
	}
	return decodeErr, err
}

// stateOf returns the state of an exporter. Each exporter has its own, because template IDs are not unique across
// exporters. A new state is added to d.exporters only later, by AddTemplate.
func (d *decoder) stateOf(exporter string) *exporterState {
	now := time.Now()
	state := d.exporters[exporter]
	if state == nil {
		state = &exporterState{
			NetFlowTemplateSystem: netflow.CreateTemplateSystem(),
			decoder:               d,
			exporter:              exporter,
			costs:                 map[templateKey]int{},
		}
	}
	state.lastSeen = now
	if d.memory > memoryMax/2 && now.Sub(d.lastSweep) > time.Minute {
		d.evictIdle(now)
	}
	return state
}

// evictIdle removes the exporters that have stopped sending.
func (d *decoder) evictIdle(now time.Time) {
	d.lastSweep = now
	for name, state := range d.exporters {
		if now.Sub(state.lastSeen) > exporterIdleMax {
			d.memory -= state.memory
			delete(d.exporters, name)
		}
	}
}

// addFlows emits a flow for each data record of a message. It first applies the message's option records, wherever they
// are in the message, because they may carry the sampling rate and boot time for those flows.
func (s *exporterState) addFlows(
	version uint16, domain uint32, sets []any, clock exporterClock, emitFlow func(func(*event.Event)),
) {
	for _, set := range sets {
		if data, ok := set.(netflow.OptionsDataFlowSet); ok {
			for _, r := range data.Records {
				s.applyOptions(version, domain, r)
			}
		}
	}
	// An IPFIX header has no uptime. Times relative to the exporter's boot then need the boot time from an option
	// record.
	if boot, ok := s.bootTimes[domain]; ok && !clock.hasUptime {
		clock = clock.withBootTime(boot)
	}
	for _, set := range sets {
		if data, ok := set.(netflow.DataFlowSet); ok {
			for _, r := range data.Records {
				emitFlow(func(e *event.Event) { fillFlow(e, r.Values, clock, s.samplingRate(domain, r.Values)) })
			}
		}
	}
}
