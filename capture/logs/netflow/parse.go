package netflow

import (
	"encoding/binary"
	"math"
	"net"
	"net/netip"
	"strconv"
	"time"

	"github.com/netsampler/goflow2/v2/decoders/netflow"
	"github.com/netsampler/goflow2/v2/decoders/netflowlegacy"

	"fengsui/capture/event"
)

// elementFields maps information elements to event fields. The numbers are from IANA's IPFIX registry, and NetFlow v9
// uses the same ones. Several elements can give the same field, such as the IPv4 and the IPv6 form of an address, or
// different kinds of byte and packet counter.
var elementFields = map[uint16]event.Name{
	1: event.SourceBytes, 2: event.SourcePackets, 23: event.DestinationBytes,
	24: event.DestinationPackets, 85: event.SourceBytes, 86: event.SourcePackets,
	7: event.SourcePort, 11: event.DestinationPort, 8: event.SourceIP,
	12: event.DestinationIP, 27: event.SourceIP, 28: event.DestinationIP,
	56: event.SourceMAC, 80: event.DestinationMAC,
	58: event.NetworkVLANID, 225: event.SourceNATIP, 226: event.DestinationNATIP,
	227: event.SourceNATPort, 228: event.DestinationNATPort,
	281: event.SourceNATIP, 282: event.DestinationNATIP, 96: event.NetworkApplication,
	231: event.SourceBytes, 232: event.DestinationBytes, 298: event.SourcePackets, 299: event.DestinationPackets,
}

// These information elements need special handling.
const (
	elementProtocol      = 4
	elementLastSwitched  = 21 // milliseconds since the device started
	elementFirstSwitched = 22
	elementIngress       = 10
	elementEgress        = 14
	// The elements from elementStartSec to elementEndNano are four pairs of a start and an end time: in seconds,
	// milliseconds, microseconds and nanoseconds.
	elementStartSec       = 150
	elementEndNano        = 157
	elementEndReason      = 136
	elementStartDelta     = 158 // microseconds before the export
	elementEndDelta       = 159
	elementDurationMillis = 161 // milliseconds
	elementDurationMicros = 162
	elementObserved       = 323 // milliseconds; firewalls send no other time
)

var endReasons = [...]string{
	1: "idle timeout",
	2: "active timeout",
	3: "end of flow",
	4: "forced end",
	5: "lack of resources",
}

// exporterClock is the reference for an exporter's relative timestamps.
type exporterClock struct {
	exportTime time.Time
	uptime     uint32 // the exporter's uptime at exportTime, in milliseconds
	hasUptime  bool   // uptime is valid
}

// timeAt converts an uptime to a time. The uptime wraps after 49.7 days, so the difference is computed in 32 bits.
func (c exporterClock) timeAt(uptime uint32) time.Time {
	ago := time.Duration(c.uptime-uptime) * time.Millisecond
	// The header's uptime is often a little behind its records, so a value up to a day ahead is not treated as a wrap.
	if ahead := time.Duration(uptime-c.uptime) * time.Millisecond; ahead < 24*time.Hour {
		ago = -ahead
	}
	return c.exportTime.Add(-ago)
}

// withBootTime returns the clock of a device that started at boot.
func (c exporterClock) withBootTime(boot time.Time) exporterClock {
	return exporterClock{
		exportTime: c.exportTime,
		uptime:     uint32(c.exportTime.Sub(boot).Milliseconds()),
		hasUptime:  true,
	}
}

// unixMillis converts an exporter's count of milliseconds since 1970 to a time. It drops the top two bits, so that the
// count stays positive as an int64.
func unixMillis(ms uint64) time.Time { return time.UnixMilli(int64(ms & (1<<62 - 1))) }

// relativeTimes decodes the timestamps that are relative to the device's boot or to the export time.
func relativeTimes(list []netflow.DataField, c exporterClock) (start, end time.Time) {
	// A record may state when the device booted, which gives its uptime.
	if ms, _ := findElement(list, elementSystemInit); ms > 0 {
		c = c.withBootTime(unixMillis(ms))
	}
	if last, ok := findElement(list, elementLastSwitched); ok {
		// If the uptime is unknown, assume that the flow ended at the export. Its duration is still correct then.
		if !c.hasUptime {
			c.uptime = uint32(last)
		}
		end = c.timeAt(uint32(last))
		c.hasUptime = true // the start below uses the same uptime, whether known or assumed
	} else if ago, ok := findElement(list, elementEndDelta); ok {
		end = c.exportTime.Add(-time.Duration(uint32(ago)) * time.Microsecond)
	} else if ms, ok := findElement(list, elementObserved); ok {
		end = unixMillis(ms)
	}
	if first, ok := findElement(list, elementFirstSwitched); ok && c.hasUptime {
		start = c.timeAt(uint32(first))
	} else if ago, ok := findElement(list, elementStartDelta); ok {
		start = c.exportTime.Add(-time.Duration(uint32(ago)) * time.Microsecond)
	}
	return start, end
}

// fillFlow fills e from the fields of one flow record. The exporter sampled one in every samplingRate packets; 0 means
// no sampling.
func fillFlow(e *event.Event, list []netflow.DataField, c exporterClock, samplingRate uint64) {
	start, end := relativeTimes(list, c)
	var duration time.Duration
	samplingRate = setSamplingRate(e, samplingRate)
	for _, f := range list {
		b, ok := f.Value.([]byte)
		// Skip empty fields, and vendor-specific ones (those with a private enterprise number).
		if !ok || f.PenProvided || len(b) == 0 {
			continue
		}
		switch {
		case f.Type == elementProtocol:
			setProtocol(e, b[len(b)-1])
		case f.Type == elementDurationMillis:
			duration = time.Duration(uint32(decodeUint(b))) * time.Millisecond
		case f.Type == elementDurationMicros:
			duration = time.Duration(uint32(decodeUint(b))) * time.Microsecond
		case f.Type >= elementStartSec && f.Type <= elementEndNano:
			// In each pair, the even element is the start and the odd one is the end.
			if at := decodeTimestamp(f.Type, b); f.Type%2 == 0 {
				start = at
			} else {
				end = at
			}
		case f.Type == elementIngress:
			e.Str(event.ObserverIngressInterfaceName, strconv.FormatUint(decodeUint(b), 10))
		case f.Type == elementEgress:
			e.Str(event.ObserverEgressInterfaceName, strconv.FormatUint(decodeUint(b), 10))
		case f.Type == elementEndReason:
			if n := decodeUint(b); n < uint64(len(endReasons)) {
				e.Str(event.FlowEndReason, endReasons[n])
			}
		default:
			if name, ok := elementFields[f.Type]; ok {
				setField(e, name, b, samplingRate)
			}
		}
	}
	switch {
	case duration > 0 && start.IsZero():
		if end.IsZero() {
			end = c.exportTime
		}
		start = end.Add(-duration)
	case duration > 0 && end.IsZero():
		end = start.Add(duration)
	}
	setTimes(e, start, end)
}

// setSamplingRate records a sampling rate in e, and returns the factor by which to multiply packet and byte counts.
func setSamplingRate(e *event.Event, samplingRate uint64) uint64 {
	if samplingRate > 1 {
		e.Uint(event.FlowSamplingRate, samplingRate)
	}
	return max(samplingRate, 1)
}

// decodeTimestamp decodes the value of one of the elements 150 to 157.
func decodeTimestamp(element uint16, b []byte) time.Time {
	n := decodeUint(b)
	// The first pair is in seconds and the second in milliseconds. The other two are NTP timestamps.
	switch (element - elementStartSec) / 2 {
	case 0:
		return time.Unix(int64(uint32(n)), 0)
	case 1:
		return unixMillis(n)
	}
	const ntpOffset = 2208988800 // seconds from 1900 to 1970
	// An NTP timestamp has the seconds since 1900 in its upper 32 bits, and a binary fraction of a second in the rest.
	return time.Unix(int64(n>>32)-ntpOffset, int64((n&0xffffffff)*1e9>>32))
}

func setTimes(e *event.Event, start, end time.Time) {
	e.At(event.EventStart, start)
	e.At(event.EventEnd, end)
	if !end.IsZero() {
		e.Time = end.UnixNano()
	}
	if d := end.Sub(start); !start.IsZero() && d >= 0 {
		e.Int(event.EventDuration, int64(d))
	}
}

// setField adds a field to e, decoding b according to the field's type in the event dictionary.
func setField(e *event.Event, name event.Name, b []byte, samplingRate uint64) {
	typ, _ := name.Type()
	switch typ {
	case event.TypeIP:
		if a, ok := netip.AddrFromSlice(b); ok && !a.IsUnspecified() {
			e.Addr(name, a)
		}
	case event.TypeMAC:
		e.MAC(name, net.HardwareAddr(b))
	case event.TypeUint:
		// Only byte and packet counts are scaled by the sampling rate.
		if name != event.SourceBytes && name != event.SourcePackets && name != event.DestinationBytes &&
			name != event.DestinationPackets {
			samplingRate = 1
		}
		if e.Find(name) == nil { // some devices send a count twice, the second time for egress
			// The count is capped so that the product fits in an int64.
			e.Uint(name, min(decodeUint(b), math.MaxInt64/samplingRate)*samplingRate)
		}
	default:
		for len(b) > 0 && b[len(b)-1] == 0 {
			b = b[:len(b)-1]
		}
		e.Bytes(name, b)
	}
}

// decodeUint decodes a big-endian integer of up to eight bytes.
func decodeUint(b []byte) uint64 {
	var all [8]byte
	if len(b) > 8 {
		b = b[len(b)-8:]
	}
	copy(all[8-len(b):], b)
	return binary.BigEndian.Uint64(all[:])
}

func setProtocol(e *event.Event, n uint8) {
	name := ""
	switch n {
	case 1:
		name = "icmp"
	case 6:
		name = "tcp"
	case 17:
		name = "udp"
	case 47:
		name = "gre"
	case 50:
		name = "esp"
	case 58:
		name = "ipv6-icmp"
	case 132:
		name = "sctp"
	}
	e.Str(event.NetworkTransport, name)
	e.Uint(event.NetworkIANANumber, uint64(n))
}

// fillFlowV5 fills e from a NetFlow v5 record.
func fillFlowV5(e *event.Event, p *netflowlegacy.PacketNetFlowV5, r *netflowlegacy.RecordsNetFlowV5) {
	address := func(a netflowlegacy.IPAddress) netip.Addr {
		return netip.AddrFrom4([4]byte(binary.BigEndian.AppendUint32(nil, uint32(a))))
	}
	e.Addr(event.SourceIP, address(r.SrcAddr))
	e.Addr(event.DestinationIP, address(r.DstAddr))
	e.Uint(event.SourcePort, uint64(r.SrcPort))
	e.Uint(event.DestinationPort, uint64(r.DstPort))
	setProtocol(e, r.Proto)
	samplingRate := setSamplingRate(e, uint64(p.SamplingInterval&(1<<14-1))) // the first two bits are the mode
	e.Uint(event.SourceBytes, uint64(r.DOctets)*samplingRate)
	e.Uint(event.SourcePackets, uint64(r.DPkts)*samplingRate)
	e.Str(event.ObserverIngressInterfaceName, strconv.Itoa(int(r.Input)))
	e.Str(event.ObserverEgressInterfaceName, strconv.Itoa(int(r.Output)))
	c := exporterClock{exportTime: time.Unix(int64(p.UnixSecs), int64(p.UnixNSecs)), uptime: p.SysUptime}
	setTimes(e, c.timeAt(r.First), c.timeAt(r.Last))
}
