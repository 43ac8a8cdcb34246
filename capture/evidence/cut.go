package evidence

import (
	"encoding/binary"
	"strings"
	"time"
	"unicode/utf8"

	"fengsui/capture/packet"
)

const (
	commentsMax     = 16
	commentBytesMax = 1024
)

// cut is an evidence file whose packets are still being collected: a pcapng excerpt of the traffic around an alert. A
// cut is normally written when it ends. It can also be written early, shortly after the alert, for a user who is
// waiting for it.
type cut struct {
	file     fileInfo
	rule     uint64 // identifies the rule that raised the alert; 0 if there is none
	limits   *Limits
	end      time.Time // capture time at which collection ends
	alertSeq uint64    // sequence number of the frame that raised the alert
	comments []string

	ifaces      []iface
	blocks      []byte // packet blocks
	packetCount int
	frameBytes  int
	// full means that the cut accepts no more packets.
	full bool

	// draft is set while the alert is held back, for example until the server responds, and may turn out not to need a
	// file. A draft is not written unless Draft.Keep is called.
	draft               bool
	waitsForPackets     bool      // still collecting, and so counted in the quota of open cuts
	earlyWriteAt        time.Time // capture time of the early write; zero means that none is pending
	unchangedSinceWrite bool      // the early write has happened, and nothing was added after it
}

type iface struct {
	link packet.LinkType
	name string
}

// interfacesMax limits the interfaces of a cut. A flow normally uses one, or two on a bonded link.
const interfacesMax = 16

func (c *cut) addComment(s string) {
	if len(c.comments) < commentsMax {
		if len(s) > commentBytesMax {
			s = strings.ToValidUTF8(s[:commentBytesMax], "") + "…"
		}
		c.comments = append(c.comments, s)
		c.unchangedSinceWrite = false
	}
}

// add appends a captured frame as an enhanced packet block of pcapng. e is the frame's entry in r, the ring buffer of
// recent frames. The frame is dropped if it would exceed a limit of the cut.
func (c *cut) add(r *ring, e *entry) {
	if c.full || e == nil {
		return
	}
	if c.packetCount == c.limits.Packets || c.frameBytes+int(e.size) > c.limits.Bytes {
		c.full = true
		return
	}
	ifaceIndex := -1
	for i, f := range c.ifaces {
		if f.link == e.link && f.name == e.iface {
			ifaceIndex = i
		}
	}
	if ifaceIndex < 0 {
		if len(c.ifaces) == interfacesMax {
			return
		}
		ifaceIndex = len(c.ifaces)
		c.ifaces = append(c.ifaces, iface{e.link, e.iface})
	}
	c.packetCount++
	c.unchangedSinceWrite = false
	c.frameBytes += int(e.size)
	le := binary.LittleEndian
	// The block holds the interface index, the two halves of the timestamp, the captured and original lengths, and the
	// frame.
	body := le.AppendUint32(nil, uint32(ifaceIndex))
	body = le.AppendUint32(body, uint32(uint64(e.time)>>32))
	body = le.AppendUint32(body, uint32(e.time))
	body = le.AppendUint32(body, e.size)
	body = le.AppendUint32(body, e.origLen)
	body = pad(append(body, r.bytes(e)...))
	// Attach the first comment to the frame that raised the alert as well, so that the frame is easy to find.
	if e.seq == c.alertSeq && len(c.comments) > 0 {
		body = endOptions(appendOption(body, optComment, c.comments[0]))
	}
	c.blocks = appendBlock(c.blocks, blockEnhanced, body)
}

// Block types and option codes of pcapng (draft-ietf-opsawg-pcapng).
const (
	blockSection   = 0x0a0d0d0a
	blockInterface = 0x00000001
	blockEnhanced  = 0x00000006

	optComment  = 1
	optIfName   = 2
	optUserAppl = 4
	optTSResol  = 9
)

// encode returns the whole file.
func (c *cut) encode() []byte {
	le := binary.LittleEndian
	// The section header begins with the byte-order magic and the version, 1.0.
	head := le.AppendUint32(nil, 0x1a2b3c4d)
	head = le.AppendUint16(head, 1)
	head = le.AppendUint16(head, 0)
	head = le.AppendUint64(head, ^uint64(0)) // section length: unspecified
	for _, s := range c.comments {
		head = appendOption(head, optComment, s)
	}
	out := appendBlock(make([]byte, 0, len(c.blocks)+1024), blockSection,
		endOptions(appendOption(head, optUserAppl, "fengsui")))
	for _, f := range c.ifaces {
		body := le.AppendUint16(nil, uint16(f.link))
		body = le.AppendUint16(body, 0) // reserved
		body = le.AppendUint32(body, 0) // snap length: unlimited
		if f.name != "" {
			body = appendOption(body, optIfName, f.name)
		}
		// The resolution 9 means nanosecond timestamps.
		out = appendBlock(out, blockInterface, endOptions(appendOption(body, optTSResol, "\x09")))
	}
	return append(out, c.blocks...)
}

func pad(b []byte) []byte {
	for len(b)%4 != 0 {
		b = append(b, 0)
	}
	return b
}

func appendOption(b []byte, code uint16, v string) []byte {
	// All options but the timestamp resolution are text, which must be valid UTF-8.
	if code != optTSResol && !utf8.ValidString(v) {
		v = strings.ToValidUTF8(v, "�")
	}
	b = binary.LittleEndian.AppendUint16(b, code)
	b = binary.LittleEndian.AppendUint16(b, uint16(len(v)))
	return pad(append(b, v...))
}

func endOptions(b []byte) []byte { return append(b, 0, 0, 0, 0) }

func appendBlock(b []byte, kind uint32, body []byte) []byte {
	// The 12 bytes are the block type and the total length, which is written both before and after the body.
	n := uint32(len(body) + 12)
	b = binary.LittleEndian.AppendUint32(b, kind)
	b = binary.LittleEndian.AppendUint32(b, n)
	b = append(b, body...)
	return binary.LittleEndian.AppendUint32(b, n)
}
