package http2

import (
	"bytes"
	"encoding/base64"
	"fmt"
	"slices"

	"fengsui/capture/flow"
	"fengsui/capture/proto"
	"fengsui/capture/proto/http"
)

// stream returns an open stream, opening it when it is new. Clients open odd IDs and servers even ones, in increasing
// order. A new stream whose ID is not above the highest that its opener has used is therefore reported as a reuse.
func (p *Parser) stream(c *proto.Context, dir flow.Direction, id uint32) *stream {
	if s := p.streams[id]; s != nil {
		return s
	}
	s := &stream{tx: &Transaction{Stream: id}}
	t := s.tx
	// The content lengths are not known yet.
	t.Request.ContentLength = -1
	t.Response.ContentLength = -1
	c.Begin(t)
	if len(p.streamOrder) >= streamsMax {
		t.Anomaly("too_many_streams")
		// Free a slot by ending both sides of the oldest stream as incomplete.
		oldest := p.streams[p.streamOrder[0]]
		p.endSide(c, flow.ToServer, oldest, false)
		p.endSide(c, flow.ToClient, oldest, false)
	}
	p.streams[id] = s
	p.streamOrder = append(p.streamOrder, id)
	clientOpensID := id%2 == 1
	sentByClient := dir == flow.ToServer
	senderOwnsID := clientOpensID == sentByClient
	h := &p.dirs[dir]
	switch {
	case id > h.highestStreamID:
		h.highestStreamID = id
	case senderOwnsID && !h.framingLost:
		// The sender has gone back to a lower ID. This is not reported while the parser is resynchronizing after a
		// gap in the capture, because frames were missed.
		t.Anomaly("stream_id_reuse")
	}
	return s
}

// removeStream removes a stream from the open streams.
func (p *Parser) removeStream(id uint32) {
	delete(p.streams, id)
	if i := slices.Index(p.streamOrder, id); i >= 0 {
		p.streamOrder = slices.Delete(p.streamOrder, i, i+1)
	}
	for dir := range p.dirs {
		h := &p.dirs[dir]
		if h.dataStream != nil && h.dataStream.tx.Stream == id {
			h.dataStream = nil // skip the rest of the DATA frame that is being read
			h.skip += h.dataLeft + h.padding
			h.dataLeft = 0
			h.padding = 0
		}
	}
}

// Forget implements proto.Forgetter. It drops the stream of tx and returns true, unless the parser is still reading the
// stream's headers or body.
func (p *Parser) Forget(tx proto.Transaction) bool {
	t, ok := tx.(*Transaction)
	if !ok {
		return true // a DNS over HTTPS message, which has no stream of its own
	}
	for dir := range p.dirs {
		h := &p.dirs[dir]
		readingData := h.dataStream != nil && h.dataStream.tx == t
		readingHeaders := h.blockStream != nil && h.blockStream.tx == t
		if readingData || readingHeaders {
			return false
		}
	}
	if s := p.streams[t.Stream]; s != nil && s.tx == t {
		if s.body[0].Started() || s.body[1].Started() {
			return false
		}
		p.removeStream(t.Stream)
	}
	return true
}

// adoptUpgradeRequest turns the HTTP/1 upgrade request into stream 1 (RFC 7540 3.2), with its header fields as sent,
// and its settings into a connection-level frame. Each stream is one transaction, and so is each connection-level
// frame. A transaction's Frames field collects the frame types and values of each direction.
func (p *Parser) adoptUpgradeRequest(c *proto.Context) {
	upgrade := p.upgradeTx
	p.upgradeTx = nil
	r := &upgrade.Request
	if v := r.Get("http2-settings"); v != nil {
		t := p.beginConnectionTx(c, flow.ToServer)
		b, err := base64.RawURLEncoding.DecodeString(string(bytes.TrimRight(v, "=")))
		// Each setting has six bytes.
		if err != nil || len(b)%6 != 0 {
			t.Anomaly("invalid_http1_settings")
		}
		f := &t.Frames[flow.ToServer]
		f.recordType(FrameSettings)
		f.recordSettings(b)
	}
	s := p.stream(c, flow.ToServer, 1)
	fields := []http.Header{{Name: []byte(":method"), Value: r.Method}, {Name: []byte(":path"), Value: r.RawURI}}
	for _, h := range r.Headers {
		switch name := string(bytes.ToLower(h.Name)); {
		case name == "http2-settings", name != "" && name[0] == ':':
			continue // drop the settings, which were recorded above, and anything that poses as a pseudo-header
		case name == "host":
			h.Name = []byte(":authority")
		}
		fields = append(fields, h)
	}
	s.tx.SetFields(flow.ToServer, fields, protocolName)
	s.tx.Frames[flow.ToServer].recordType(FrameHeaders)
	s.headersSeen[flow.ToServer] = true
	// The upgrade request is complete, so the client's side ends here.
	p.endSide(c, flow.ToServer, s, true)
}

// handleFrame handles any frame other than a stream's DATA. b is the payload, whose length and layout for each frame
// type are those of RFC 9113 6.
func (p *Parser) handleFrame(c *proto.Context, dir flow.Direction, kind, flags byte, id uint32, b []byte) {
	h := &p.dirs[dir]
	// A header block is a set of compressed headers. It begins in a HEADERS or PUSH_PROMISE frame, and may go on in
	// CONTINUATION frames. While a block is unfinished, only a CONTINUATION of the same stream may follow. The block of
	// a PUSH_PROMISE (h.pushed) is stored with the promised stream, whose ID differs from that of the frames, so the
	// IDs are not compared then.
	continuesBlock := kind == FrameContinuation && h.blockStream != nil && (h.pushed || id == h.blockStream.tx.Stream)
	if h.blockOpen && !continuesBlock {
		h.blockStream.tx.Anomaly("invalid_frame_header")
		p.endBlock(c, dir)
	}
	if kind == FrameContinuation {
		if !h.blockOpen {
			p.streamOrConnectionTx(c, dir, id).Anomaly("continuation_without_headers")
			return
		}
		h.blockStream.tx.Frames[dir].recordType(kind)
		p.decodeFragment(c, dir, flags, b)
		return
	}
	if id == 0 {
		if kind == FrameSettings && len(b) == 0 {
			return // nothing set, or an acknowledgement: no transaction, as in Suricata
		}
		p.handleConnectionFrame(c, dir, kind, b)
		return
	}
	previousHighestID := h.highestStreamID
	s := p.stream(c, dir, id)
	t := s.tx
	f := &t.Frames[dir]
	f.recordType(kind)
	switch kind {
	case FrameHeaders, FramePush:
		p.readHeadersFrame(c, dir, s, kind, flags, b)
		return
	case FramePriority:
		// undo any increase by p.stream: PRIORITY may name a stream that opens later, or never
		h.highestStreamID = previousHighestID
		if len(b) == 5 {
			f.Priorities = appendBounded(f.Priorities, b[4]) // the weight
		} else {
			t.Anomaly("invalid_frame_length")
		}
	case FrameReset:
		if len(b) == 4 {
			f.ErrorCodes = appendBounded(f.ErrorCodes, be32(b))
		} else {
			t.Anomaly("invalid_frame_length")
		}
		t.Touch(dir) // marks the transaction as changed, so that rules inspect it again
		// A reset cuts both sides short, so neither ends as complete.
		p.endSide(c, dir, s, false)
		p.endSide(c, dir.Other(), s, false)
		return
	case FrameWindow:
		if len(b) == 4 {
			f.Windows = appendBounded(f.Windows, windowIncrement(b))
		} else {
			t.Anomaly("invalid_frame_length")
		}
	}
	t.Touch(dir)
}

// windowIncrement decodes the payload of a WINDOW_UPDATE frame, whose top bit is reserved.
func windowIncrement(b []byte) uint32 { return be32(b) &^ (1 << 31) }

func be32(b []byte) uint32 {
	return uint32(b[0])<<24 | uint32(b[1])<<16 | uint32(b[2])<<8 | uint32(b[3])
}

// streamOrConnectionTx returns the transaction of an open stream, and marks it as changed. If the stream is not open,
// it begins a connection-level transaction instead.
func (p *Parser) streamOrConnectionTx(c *proto.Context, dir flow.Direction, id uint32) *Transaction {
	if s := p.streams[id]; s != nil {
		s.tx.Touch(dir)
		return s.tx
	}
	return p.beginConnectionTx(c, dir)
}

// handleConnectionFrame reads a frame of stream 0.
func (p *Parser) handleConnectionFrame(c *proto.Context, dir flow.Direction, kind byte, b []byte) {
	t := p.beginConnectionTx(c, dir)
	f := &t.Frames[dir]
	f.recordType(kind)
	badLength := false
	switch kind {
	case FrameSettings:
		badLength = len(b)%6 != 0
		f.recordSettings(b)
		for _, s := range f.Settings {
			if s.ID == 1 { // SETTINGS_HEADER_TABLE_SIZE limits the table of the other direction
				p.dirs[dir.Other()].table.SetAllowedMaxDynamicTableSize(min(s.Value, tableBytesMax))
			}
		}
	case FramePing:
		badLength = len(b) != 8
	case FrameGoAway:
		badLength = len(b) < 8
		if !badLength {
			f.ErrorCodes = appendBounded(f.ErrorCodes, be32(b[4:]))
		}
	case FrameWindow:
		badLength = len(b) != 4
		if !badLength {
			f.Windows = appendBounded(f.Windows, windowIncrement(b))
		}
	case FrameData:
		t.Anomaly("data_stream_zero")
	case FrameHeaders, FramePush, FramePriority, FrameReset:
		t.Anomaly("invalid_frame_header")
	}
	if badLength {
		t.Anomaly("invalid_frame_length")
	}
	t.Touch(dir)
}

func (f *Frames) recordSettings(b []byte) {
	for ; len(b) >= 6; b = b[6:] {
		f.Settings = appendBounded(f.Settings, Setting{ID: uint16(b[0])<<8 | uint16(b[1]), Value: be32(b[2:])})
	}
}

// String returns NAME=value.
func (s Setting) String() string {
	for name, id := range SettingNames {
		if id == s.ID {
			return fmt.Sprintf("%s=%d", name, s.Value)
		}
	}
	return fmt.Sprintf("0x%x=%d", s.ID, s.Value)
}
