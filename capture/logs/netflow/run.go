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

// Bounds of what exporters can make a decoder remember. Addresses can be forged, so a newcomer never displaces an exporter that still sends.
const (
	memoryMax         = 32 << 20
	exporterMemoryMax = 512 << 10
	templateCost      = 512 // bytes, about, with those of an exporter that has no other
	fieldCost         = 12
	exporterIdleMax   = 30 * time.Minute
)

type templateKey struct {
	version, id uint16
	domain      uint32
}

// exporterState are the descriptions of one exporter's records.
type exporterState struct {
	netflow.NetFlowTemplateSystem
	exporterOptions
	decoder  *decoder
	exporter string
	costs    map[templateKey]int
	memory   int
	lastSeen time.Time
}

// AddTemplate implements netflow.NetFlowTemplateSystem. The library would read records without length for ever.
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
	if 2*empty >= len(fields) {
		return errors.New("a template whose records have no length")
	}
	key, cost := templateKey{version, id, domain}, templateCost+fieldCost*len(fields)
	if err := s.reserveMemory(cost - s.costs[key]); err != nil {
		return err
	}
	s.costs[key], s.decoder.exporters[s.exporter] = cost, s
	return s.NetFlowTemplateSystem.AddTemplate(version, domain, id, template)
}

// reserveMemory counts memory against the exporter and the socket.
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
	exporters map[string]*exporterState // those that have any
	memory    int
	lastSweep time.Time
	packet    packet.Packet // of sFlow
}

func (d *decoder) handleDatagram(from *logs.Sender, g *logs.Datagram) error {
	decodeErr, err := d.decode(from, g.Bytes)
	if decodeErr != nil {
		from.Malformed("flow record", []byte(decodeErr.Error()), time.Now())
	}
	return err
}

// decode gives every flow of a datagram to the node. wrong is what is the matter with the datagram, err why nothing can be taken.
func (d *decoder) decode(from *logs.Sender, b []byte) (decodeErr, err error) {
	if len(b) < 4 {
		return errors.New("it is too short"), nil
	}
	add := func(fill func(*event.Event)) {
		if err == nil {
			err = d.out.Event(from, func(e *event.Event) error {
				e.Kind, e.Class = event.KindFlow, event.ClassTraffic
				fill(e)
				return nil
			})
		}
	}
	r := bytes.NewBuffer(b)
	switch version := binary.BigEndian.Uint16(b); {
	case version == 5:
		var p netflowlegacy.PacketNetFlowV5
		if decodeErr = netflowlegacy.DecodeMessageVersion(r, &p); decodeErr == nil {
			for i := range p.Records {
				add(func(e *event.Event) { fillFlowV5(e, &p, &p.Records[i]) })
			}
		}
	case version == 9:
		var p netflow.NFv9Packet
		t := d.exporterState(from.Name)
		decodeErr = netflow.DecodeMessageVersion(r, t, &p, nil)
		t.addFlows(version, p.SourceId, p.FlowSets, exporterClock{export: time.Unix(int64(p.UnixSeconds), 0), uptime: p.SystemUptime, hasUptime: true}, add)
	case version == 10:
		var p netflow.IPFIXPacket
		t := d.exporterState(from.Name)
		decodeErr = netflow.DecodeMessageVersion(r, t, nil, &p)
		t.addFlows(version, p.ObservationDomainId, p.FlowSets, exporterClock{export: time.Unix(int64(p.ExportTime), 0)}, add)
	case binary.BigEndian.Uint32(b) == 5:
		decodeErr = d.decodeSFlow(b, add)
	default:
		decodeErr = fmt.Errorf("version %d is not known", version)
	}
	return decodeErr, err
}

// exporterState are kept apart by exporter, or their numbers would mix.
func (d *decoder) exporterState(exporter string) *exporterState {
	now := time.Now()
	t := d.exporters[exporter]
	if t == nil {
		t = &exporterState{NetFlowTemplateSystem: netflow.CreateTemplateSystem(), decoder: d, exporter: exporter, costs: map[templateKey]int{}}
	}
	t.lastSeen = now
	if d.memory > memoryMax/2 && now.Sub(d.lastSweep) > time.Minute {
		d.evictIdle(now)
	}
	return t
}

// evictIdle forgets the exporters that have fallen silent.
func (d *decoder) evictIdle(now time.Time) {
	d.lastSweep = now
	for name, t := range d.exporters {
		if now.Sub(t.lastSeen) > exporterIdleMax {
			d.memory -= t.memory
			delete(d.exporters, name)
		}
	}
}

// addFlows adds the data records of a message. Its option records are read first, wherever they stand.
func (s *exporterState) addFlows(version uint16, domain uint32, sets []any, c exporterClock, add func(func(*event.Event))) {
	for _, set := range sets {
		if data, ok := set.(netflow.OptionsDataFlowSet); ok {
			for _, r := range data.Records {
				s.applyOptions(version, domain, r)
			}
		}
	}
	if boot, ok := s.bootTimes[domain]; ok && !c.hasUptime {
		c = c.withBootTime(boot)
	}
	for _, set := range sets {
		if data, ok := set.(netflow.DataFlowSet); ok {
			for _, r := range data.Records {
				add(func(e *event.Event) { fillFlow(e, r.Values, c, s.samplingRate(domain, r.Values)) })
			}
		}
	}
}
