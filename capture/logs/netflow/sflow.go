package netflow

import (
	"encoding/binary"
	"errors"
	"time"

	"fengsui/capture/event"
	"fengsui/capture/packet"
)

// wordReader reads an sFlow datagram, which consists of 32-bit words. Past the end, it returns zeros and sets
// truncated.
type wordReader struct {
	b         []byte
	truncated bool
}

func (w *wordReader) next() uint32 {
	b := w.readBytes(4)
	if b == nil {
		return 0
	}
	return binary.BigEndian.Uint32(b)
}

func (w *wordReader) readBytes(n uint32) []byte {
	if uint64(n) > uint64(len(w.b)) {
		w.b = nil
		w.truncated = true
		return nil
	}
	b := w.b[:n]
	w.b = w.b[n:]
	return b
}

// skip discards n words.
func (w *wordReader) skip(n uint32) { w.readBytes(4 * n) }

// These are the sample, record and header types that are decoded. Interface counters are ignored.
const (
	flowSample         = 1
	flowSampleExpanded = 3
	rawHeader          = 1
	rawEthernet        = 1
)

// decodeSFlow adds a flow for each sampled packet, scaled by the sampling rate that the device reports.
func (d *decoder) decodeSFlow(b []byte, add func(func(*event.Event))) error {
	w := wordReader{b: b}
	// Skip the version.
	w.skip(1)
	if w.next() == 2 { // the device has an IPv6 address
		w.skip(3)
	}
	w.skip(4) // address, sub-agent ID, sequence number, uptime
	for n := w.next(); n > 0 && !w.truncated; n-- {
		kind := w.next()
		sample := wordReader{b: w.readBytes(w.next())}
		switch kind {
		case flowSample:
			// Skip the sequence number and the source ID.
			sample.skip(2)
			rate := sample.next()
			// Skip the sample pool, the drop count, and the input and output interfaces.
			sample.skip(4)
			d.decodeFlowSample(&sample, rate, add)
		case flowSampleExpanded:
			// The expanded form has the same fields, but uses two words for the source ID and for each interface.
			sample.skip(3)
			rate := sample.next()
			sample.skip(6)
			d.decodeFlowSample(&sample, rate, add)
		}
	}
	if w.truncated {
		return errors.New("sFlow: the datagram ends inside a sample")
	}
	return nil
}

func (d *decoder) decodeFlowSample(sample *wordReader, rate uint32, add func(func(*event.Event))) {
	for n := sample.next(); n > 0 && !sample.truncated; n-- {
		kind := sample.next()
		record := wordReader{b: sample.readBytes(sample.next())}
		if kind != rawHeader || record.next() != rawEthernet {
			continue
		}
		frameLen := record.next()
		// Skip the count of bytes that were stripped from the frame.
		record.skip(1)
		head := record.readBytes(record.next())
		p := &d.packet
		*p = packet.Packet{}
		p.Decode(time.Time{}, head, int(frameLen), packet.LinkEthernet)
		if !p.Src.IsValid() {
			continue
		}
		add(func(e *event.Event) {
			e.Addr(event.SourceIP, p.Src)
			e.Addr(event.DestinationIP, p.Dst)
			e.Uint(event.SourcePort, uint64(p.SrcPort))
			e.Uint(event.DestinationPort, uint64(p.DstPort))
			setProtocol(e, uint8(p.Proto))
			setSamplingRate(e, uint64(rate))
			e.Uint(event.SourcePackets, uint64(rate))
			e.Uint(event.SourceBytes, uint64(rate)*uint64(frameLen))
		})
	}
}
