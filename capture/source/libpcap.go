//go:build libpcap

package source

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/gopacket/gopacket/pcap"

	"fengsui/capture/packet"
)

// libpcap is a Source that captures through libpcap, for systems without AF_PACKET and for network adapters that
// come with their own libpcap.
type libpcap struct {
	iface  string
	opts   LiveOptions
	counts counts
}

// Libpcap returns a source that captures a network interface through libpcap. It needs the build tag libpcap and cgo.
// opts.RingBytes sets the size of libpcap's buffer, opts.FanoutGroup is ignored, and libpcap itself compiles
// opts.Filter.
func Libpcap(iface string, opts LiveOptions) Source {
	opts.fill() // replaces unset options with their defaults
	return &libpcap{iface: iface, opts: opts}
}

// Counters implements Source.
func (l *libpcap) Counters() Counters { return l.counts.load() }

func (l *libpcap) open() (*pcap.Handle, error) {
	in, err := pcap.NewInactiveHandle(l.iface)
	if err != nil {
		return nil, err
	}
	defer in.CleanUp()
	for _, err := range []error{
		in.SetSnapLen(l.opts.SnapLen),
		in.SetPromisc(!l.opts.NoPromisc),
		in.SetTimeout(pollEveryPcap),
		in.SetBufferSize(l.opts.RingBytes),
	} {
		if err != nil {
			return nil, err
		}
	}
	h, err := in.Activate()
	if err != nil {
		return nil, err
	}
	if l.opts.Filter != "" {
		if err := h.SetBPFFilter(l.opts.Filter); err != nil {
			h.Close()
			return nil, fmt.Errorf("filter: %w", err)
		}
	}
	return h, nil
}

const pollEveryPcap = 100 * time.Millisecond

// Run implements Source.
func (l *libpcap) Run(ctx context.Context, emit func(*Frame) error) error {
	h, err := l.open()
	if err != nil {
		return fmt.Errorf("capturing %s: %w", l.iface, err)
	}
	defer h.Close()
	// Frames are counted locally. publish makes the counts visible to Counters, which other goroutines call.
	defer l.counts.publish()
	f := Frame{Link: packet.LinkType(h.LinkType()), Iface: l.iface}
	if !f.Link.Supported() {
		return fmt.Errorf("capturing %s: %w: %s", l.iface, ErrLinkType, f.Link)
	}
	lastEmitted := time.Now()
	for ctx.Err() == nil {
		data, info, err := h.ZeroCopyReadPacketData()
		switch {
		case errors.Is(err, pcap.NextErrorTimeoutExpired):
			now := time.Now()
			l.drops(h)
			l.counts.publish()
			if now.Sub(lastEmitted) < time.Second {
				continue
			}
			lastEmitted = now
			// After an idle second, emit an empty frame, so that the receiver's packet clock keeps advancing.
			f.Time, f.Data, f.OrigLen = now.UTC(), nil, 0
		case err != nil:
			return fmt.Errorf("capturing %s: %w", l.iface, err)
		default:
			f.Time, f.Data, f.OrigLen = info.Timestamp.UTC(), data, max(info.Length, len(data))
			lastEmitted = f.Time
			f.Number = l.counts.delivered(len(data)) // counts the frame, and returns its sequence number
		}
		if err := emit(&f); err != nil {
			return err
		}
	}
	l.drops(h)
	return nil
}

// drops updates the counter of packets that the kernel or the interface has dropped.
func (l *libpcap) drops(h *pcap.Handle) {
	if st, err := h.Stats(); err == nil {
		l.counts.drops.Store(uint64(st.PacketsDropped) + uint64(st.PacketsIfDropped))
	}
}
