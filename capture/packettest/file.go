package packettest

import (
	"encoding/binary"
)

// Pcap returns the capture as a classic pcap file.
func (c *Capture) Pcap(order binary.AppendByteOrder, nano bool) []byte {
	magic := uint32(0xa1b2c3d4)
	if nano {
		magic = 0xa1b23c4d
	}
	// The file header is the magic, version 2.4, two unused fields, the snapshot length and the link type (1 is
	// Ethernet).
	b := order.AppendUint32(nil, magic)
	b = order.AppendUint16(b, 2)
	b = order.AppendUint16(b, 4)
	b = order.AppendUint32(b, 0)
	b = order.AppendUint32(b, 0)
	b = order.AppendUint32(b, 65535)
	b = order.AppendUint32(b, 1)
	for i := range c.Frames {
		f := &c.Frames[i]
		frac := uint32(f.Time.Nanosecond())
		if !nano {
			frac /= 1000
		}
		b = order.AppendUint32(b, uint32(f.Time.Unix()))
		b = order.AppendUint32(b, frac)
		b = order.AppendUint32(b, uint32(len(f.Data)))
		b = order.AppendUint32(b, uint32(f.OrigLen))
		b = append(b, f.Data...)
	}
	return b
}

// byteOrder combines reading and appending. binary.LittleEndian and binary.BigEndian both implement it.
type byteOrder interface {
	binary.ByteOrder
	binary.AppendByteOrder
}

// encodeBlock returns a pcapng block: its type, its total length, the body padded to four bytes, and the length again.
func encodeBlock(order byteOrder, kind uint32, body []byte) []byte {
	for len(body)%4 != 0 {
		body = append(body, 0)
	}
	n := uint32(12 + len(body))
	b := order.AppendUint32(nil, kind)
	b = order.AppendUint32(b, n)
	b = append(b, body...)
	return order.AppendUint32(b, n)
}

// PcapNG returns the capture as a pcapng file with nanosecond time stamps and one interface named eth9.
func (c *Capture) PcapNG(order byteOrder) []byte {
	// The section header block has the byte-order magic, version 1.0 and an unknown section length.
	head := order.AppendUint32(nil, 0x1a2b3c4d)
	head = order.AppendUint16(head, 1)
	head = order.AppendUint16(head, 0)
	head = order.AppendUint64(head, ^uint64(0))
	b := encodeBlock(order, 0x0a0d0d0a, head)
	// The interface description block (type 1) has the link type (1 is Ethernet), a reserved field, the snapshot length
	// and options. Each option is a code, a length and a padded value. A zero code and length end the list.
	iface := order.AppendUint16(nil, 1)
	iface = order.AppendUint16(iface, 0)
	iface = order.AppendUint32(iface, 65535)
	iface = order.AppendUint16(iface, 2) // option if_name
	iface = order.AppendUint16(iface, 4)
	iface = append(iface, "eth9"...)
	iface = order.AppendUint16(iface, 9) // option if_tsresol; the value 9 means nanoseconds
	iface = order.AppendUint16(iface, 1)
	iface = append(iface, 9, 0, 0, 0)
	iface = order.AppendUint32(iface, 0)
	b = append(b, encodeBlock(order, 1, iface)...)
	for i := range c.Frames {
		f := &c.Frames[i]
		ns := uint64(f.Time.UnixNano())
		// An enhanced packet block (type 6) has the interface index, the timestamp, the captured and original lengths,
		// and the frame.
		e := order.AppendUint32(nil, 0)
		e = order.AppendUint32(e, uint32(ns>>32))
		e = order.AppendUint32(e, uint32(ns))
		e = order.AppendUint32(e, uint32(len(f.Data)))
		e = order.AppendUint32(e, uint32(f.OrigLen))
		b = append(b, encodeBlock(order, 6, append(e, f.Data...))...)
	}
	return b
}
