//go:build linux

package main

import (
	"context"
	"encoding/binary"
	"fmt"
	"net"
	"os"
	"time"

	"golang.org/x/sys/unix"
)

const (
	pcapHeaderBytes = 24
	ethernetBytes   = 14
	mtuMax          = 65535 // the maximum for a veth
)

// sender transmits the packets of a capture on a link.
type sender struct {
	frames [][]byte
	mtu    int    // needed for the longest frame
	pass   uint16 // number of passes over the frames; each pass uses different addresses
}

// newSender reads the first maxFrames frames of a classic pcap file.
func newSender(path string, maxFrames int) (*sender, error) {
	data, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	le := binary.LittleEndian
	if !isEthernetPcap(data) {
		return nil, fmt.Errorf("%s is no little-endian pcap of Ethernet: convert it with editcap -F pcap", path)
	}
	s := &sender{mtu: 1500}
	for at := pcapHeaderBytes; at < len(data) && len(s.frames) < maxFrames; {
		// Each packet has a header with the captured length at offset 8.
		const packetHeaderBytes = 16
		available := len(data) - at - packetHeaderBytes
		if available < 0 || int64(le.Uint32(data[at+8:])) > int64(available) {
			return nil, fmt.Errorf("%s is cut off in the packet at byte %d", path, at)
		}
		size := int(le.Uint32(data[at+8:]))
		// Skip frames that are too short or too long to be sent on a link.
		if size >= ethernetBytes+8 && size <= ethernetBytes+mtuMax {
			s.frames = append(s.frames, data[at+packetHeaderBytes:][:size])
			s.mtu = max(s.mtu, size-ethernetBytes)
		}
		at += packetHeaderBytes + size
	}
	if len(s.frames) == 0 {
		return nil, fmt.Errorf("%s has no packets", path)
	}
	return s, nil
}

// isEthernetPcap reports whether data begins with the header of a little-endian pcap file of Ethernet frames.
func isEthernetPcap(data []byte) bool {
	const (
		magicMicroseconds = 0xa1b2c3d4
		magicNanoseconds  = 0xa1b23c4d
		linkEthernet      = 1
	)
	if len(data) < pcapHeaderBytes {
		return false
	}
	magic := binary.LittleEndian.Uint32(data)
	linkType := binary.LittleEndian.Uint32(data[20:])
	return (magic == magicMicroseconds || magic == magicNanoseconds) && linkType == linkEthernet
}

// sendRate is the rate at which packets were sent.
type sendRate struct{ packets, mbits float64 } // per second

// send sends the given number of packets at rate packets per second, or as fast as possible if rate is 0.
func (s *sender) send(ctx context.Context, link string, packets int, rate float64) (sendRate, error) {
	ifc, err := net.InterfaceByName(link)
	if err != nil {
		return sendRate{}, err
	}
	fd, err := unix.Socket(unix.AF_PACKET, unix.SOCK_RAW|unix.SOCK_CLOEXEC, 0)
	if err != nil {
		return sendRate{}, fmt.Errorf("open a packet socket: %w", err)
	}
	defer func() { _ = unix.Close(fd) }()
	if err := unix.Bind(fd, &unix.SockaddrLinklayer{Ifindex: ifc.Index}); err != nil {
		return sendRate{}, fmt.Errorf("bind to %s: %w", link, err)
	}
	var frame []byte
	sentBytes := 0
	began := time.Now()
	for i := range packets {
		if i%len(s.frames) == 0 {
			s.pass++
		}
		// Keep to the rate by sleeping once per burst of packets.
		const burstPackets = 64
		if i%burstPackets == 0 && rate > 0 {
			due := time.Duration(float64(i) / rate * float64(time.Second))
			time.Sleep(due - time.Since(began))
			if ctx.Err() != nil {
				return sendRate{}, context.Cause(ctx)
			}
		}
		frame = append(frame[:0], s.frames[i%len(s.frames)]...)
		// Multiplying by 0x0101 adds the pass number to each of the last two address bytes.
		readdress(frame, s.pass*0x0101)
		if _, err := unix.Write(fd, frame); err != nil {
			return sendRate{}, fmt.Errorf("send packet %d of %d bytes on %s: %w", i, len(frame), link, err)
		}
		sentBytes += len(frame)
	}
	seconds := time.Since(began).Seconds()
	return sendRate{packets: float64(packets) / seconds, mbits: float64(sentBytes) * 8 / 1e6 / seconds}, nil
}

// readdress adds delta to the last two bytes of the outer unicast addresses, and updates the checksums. A flow that was
// sent again unchanged would look like retransmissions and would not be inspected.
func readdress(frame []byte, delta uint16) {
	be := binary.BigEndian
	const (
		etherTypeVLAN = 0x8100
		etherTypeQinQ = 0x88a8
		etherTypeIPv4 = 0x0800
		etherTypeIPv6 = 0x86dd
	)
	at := ethernetBytes // the two bytes before this offset are always an EtherType
	// Skip VLAN tags.
	for len(frame) >= at+4 && (be.Uint16(frame[at-2:]) == etherTypeVLAN || be.Uint16(frame[at-2:]) == etherTypeQinQ) {
		at += 4
	}
	header := frame[at:]
	var addresses [2][]byte
	var checksums [][]byte
	var protocol byte
	var transport []byte
	// Locate the source and destination addresses, the IPv4 header checksum, the protocol and the transport header.
	// Each slice in checksums begins at a checksum field.
	switch etherType := be.Uint16(frame[at-2:]); {
	case etherType == etherTypeIPv4 && len(header) >= 20:
		addresses = [2][]byte{header[12:16], header[16:20]}
		checksums = append(make([][]byte, 0, 2), header[10:])
		protocol = header[9]
		if be.Uint16(header[6:])&0x1fff == 0 { // later fragments have no transport header
			headerLen := int(header[0]&0x0f) * 4
			transport = header[min(len(header), headerLen):]
		}
	case etherType == etherTypeIPv6 && len(header) >= 40:
		addresses = [2][]byte{header[8:24], header[24:40]}
		protocol = header[6]
		transport = header[40:]
	default:
		return
	}
	// These transport checksums cover the addresses too. In UDP, zero means that there is no checksum.
	switch {
	case protocol == unix.IPPROTO_TCP && len(transport) >= 18:
		checksums = append(checksums, transport[16:])
	case protocol == unix.IPPROTO_UDP && len(transport) >= 8 && be.Uint16(transport[6:]) != 0:
		checksums = append(checksums, transport[6:])
	case protocol == unix.IPPROTO_ICMPV6 && len(transport) >= 4:
		checksums = append(checksums, transport[2:])
	}
	for _, address := range addresses {
		if !net.IP(address).IsGlobalUnicast() {
			continue
		}
		lastTwoBytes := address[len(address)-2:]
		old := be.Uint16(lastTwoBytes)
		be.PutUint16(lastTwoBytes, old+delta)
		for _, checksum := range checksums { // incremental checksum update, as in RFC 1624
			n := uint32(^be.Uint16(checksum)) + uint32(^old) + uint32(old+delta)
			n = n&0xffff + n>>16
			be.PutUint16(checksum, ^uint16(n+n>>16))
		}
	}
}
