// Package transcript turns the packets kept for an alert into a readable transcript: HTTP requests with their
// responses, the stream by direction, and the packets layer by layer, with the rule's match marked.
//
// It uses the sensor's own reassembly and parsers, so it shows the data as the rules saw it. It needs only the capture
// and the alert. It therefore runs at the requesting site, whichever software version the site that raised the alert
// has. Texts are valid UTF-8 but otherwise as captured, so the code that displays them must escape control characters.
package transcript

import (
	"context"
	"errors"
	"net/netip"
	"time"

	"fengsui/capture/file"
	"fengsui/capture/pipeline"
	"fengsui/capture/proto/http"
	"fengsui/capture/proto/registry"
	"fengsui/capture/source"
	"fengsui/node/api/enum"
)

// These are the limits of a transcript. It has a Note when one is reached.
const (
	packetsMax      = 1000      // packets listed
	exchangesMax    = 50        // HTTP transactions
	chunksMax       = 200       // chunks of the stream
	bodyMax         = 512 << 10 // bytes of one decompressed body that are searched for the match
	decompressedMax = 64 << 20  // bytes of all bodies together; reading stops there
	textMax         = 128 << 10 // bytes shown of one body or chunk
	binaryMax       = 4 << 10   // the same, for a hex dump
	shownMax        = 512 << 10 // bytes shown of all transactions together, and separately of the stream and of the packets
	shownMin        = 256       // bytes shown of each body or chunk once shownMax is used up
	hitsMax         = 32        // hits of the alert that are looked for
)

// Alert identifies the alert to look for in a capture.
type Alert struct {
	Source, Destination netip.AddrPort // of the packet that raised it
	Time                time.Time
	Hits                []Hit
}

// Hit is the match of one rule option. Data is an excerpt of the inspected buffer, and Data[From:To] is the match.
type Hit struct {
	Buffer   string
	Data     []byte
	From, To int
}

// Transcript is the readable form of one session.
type Transcript struct {
	Client string `json:"client,omitempty"`
	Server string `json:"server,omitempty"`
	// Protocol is the application protocol, if it was recognised.
	Protocol    string     `json:"protocol,omitempty" doc:"of the application, where it was recognised"`
	CommunityID string     `json:"community_id,omitempty"`
	Exchanges   []Exchange `json:"exchanges,omitempty" doc:"HTTP transactions: the alert's own first, then the others in their order"`
	Stream      []Chunk    `json:"stream,omitempty" doc:"the payload as it was sent, reassembled, in its order"`
	Packets     []Packet   `json:"packets"`
	Notes       []Note     `json:"notes,omitempty"`

	Labels map[string]Label `json:"labels,omitempty" doc:"of the fields and problems of the packets' layers"`
}

// Exchange is an HTTP request with its response. Either is absent when the capture lacks it.
type Exchange struct {
	// Number is the position of the exchange in the capture, counted from 1.
	Number   int      `json:"number" doc:"among those in the capture, from 1"`
	Method   string   `json:"method,omitempty"`
	URL      string   `json:"url,omitempty" doc:"as sent"`
	Host     string   `json:"host,omitempty"`
	Status   int      `json:"status,omitempty"`
	Request  *Message `json:"request,omitempty"`
	Response *Message `json:"response,omitempty"`
}

// Message is a request or a response.
type Message struct {
	Line     Content `json:"line"`
	Headers  Content `json:"headers"`
	Body     Content `json:"body" doc:"with chunking and compression undone"`
	Encoding string  `json:"encoding,omitempty" doc:"the compression that was undone"`
	Notes    []Note  `json:"notes,omitempty"`
}

// Chunk is the data that one side sent before the other side sent again, or one datagram.
type Chunk struct {
	FromClient bool      `json:"from_client"`
	Time       time.Time `json:"time"`
	// Missing is the number of bytes before this chunk that the capture lacks.
	Missing int64 `json:"missing,omitempty" doc:"bytes in front of it that the capture lacks"`
	// Alert marks the chunk that contains the rule's match. If no chunk does, it marks the last chunk that the alert's
	// source sent before the alert.
	Alert   bool    `json:"alert,omitempty" doc:"it holds the match, or else is the last that the alert's source sent before the alert"`
	Content Content `json:"content"`
}

// Content is a sequence of bytes, or a part of it, as text or as hex digits. Bytes is the size of the whole sequence.
// Offset and Shown are the position and the size of the part that Spans holds.
type Content struct {
	Spans []Span `json:"spans"`
	Hex   bool   `json:"hex,omitempty"`
	// Charset is the character set from which the text was decoded. It is empty for ASCII.
	Charset string `json:"charset,omitempty" doc:"that the text was read in; absent for ASCII"`
	Bytes   int64  `json:"bytes" doc:"of the whole"`
	Offset  int    `json:"offset,omitempty" doc:"of what is shown"`
	Shown   int    `json:"shown" doc:"bytes"`
}

// Span is a run of text. Match is set if the rule matched this text.
type Span struct {
	Text  string `json:"text"`
	Match bool   `json:"match,omitempty"`
}

// Packet is one frame of the capture. Flags holds its TCP flags, Bytes is its size on the wire, and Payload is the size
// of its payload. Alert marks the packet that raised the alert.
type Packet struct {
	Time        time.Time `json:"time"`
	Source      string    `json:"source,omitempty"`
	Destination string    `json:"destination,omitempty"`
	Protocol    string    `json:"protocol,omitempty"`
	Flags       string    `json:"flags,omitempty" doc:"of TCP"`
	Bytes       int       `json:"bytes" doc:"on the wire"`
	Payload     int       `json:"payload"`
	Alert       bool      `json:"alert,omitempty" doc:"the alert was raised at it"`
	Dissection
}

// NoteCode is the kind of a Note. The codes that end in "_limit" name a limit that was reached. "no_start" and "no_end"
// mean that the capture lacks the opening or the closing of the TCP connection, and "one_sided" that it has only one
// direction. "snapped" means that frames were truncated when they were captured. "not_unpacked" means that a body could
// not be decompressed, and "not_reassembled" that the stream is shown as raw TCP segments. "gap" means that bytes of an
// HTTP message were lost, and "incomplete" that its end is missing.
type NoteCode = enum.String[noteCodes]

type noteCodes struct{}

// Values implements enum.List.
func (noteCodes) Values() []string {
	return []string{
		"damaged", "no_start", "no_end", "one_sided", "snapped", "not_reassembled", "encrypted", "match_not_shown",
		"packets_limit", "exchanges_limit", "stream_limit", "unpacked_limit", "gap", "incomplete", "body_limit",
		"not_unpacked",
	}
}

// Note describes data that is missing from the capture or omitted from the transcript. N is the number of packets,
// transactions, chunks or bytes concerned, or 0 if the note has no count.
type Note struct {
	Code NoteCode `json:"code"`
	N    int64    `json:"n,omitempty" doc:"how many packets, transactions, chunks or bytes"`
}

// Build builds the transcript of a capture. For a damaged capture it returns the readable part, with a note. The only
// error is that of ctx.
func Build(ctx context.Context, capture []byte, a Alert) (*Transcript, error) {
	// The capture is read twice, because which end is the client is certain only when its flow has ended. The first
	// pass finds the flow that best fits the alert. The second pass collects the data of that flow.
	flowFinder := newFinder(a)
	_ = replay(ctx, capture, flowFinder) // the second pass gets the same error
	flowReader := newReader(a, flowFinder.best)
	err := replay(ctx, capture, flowReader)
	if ctx.Err() != nil {
		return nil, ctx.Err()
	}
	t := &Transcript{Packets: flowReader.packets, Labels: Labels()}
	switch {
	case errors.Is(err, errDecompressLimit):
		t.addNote("unpacked_limit", decompressedMax)
	case err != nil:
		t.addNote("damaged", 0)
	}
	// Fill in the endpoints and the protocol, and add notes on the parts that the capture lacks.
	flowReader.describe(t)
	hits := validHits(a.Hits)
	// Add the HTTP transactions and the stream to t. The hits are looked for in flowReader.side, the direction that
	// raised the alert.
	markedInHTTP := flowReader.http.write(t, flowReader.side, hits)
	markedInStream := flowReader.stream.write(t, a.Time, flowReader.side, hits)
	if len(hits) > 0 && !markedInHTTP && !markedInStream {
		t.addNote("match_not_shown", 0)
	}
	return t, nil
}

func (t *Transcript) addNote(code NoteCode, n int64) { t.Notes = append(t.Notes, Note{code, n}) }

var (
	errDecompressLimit = errors.New("too much was unpacked")
	errDamaged         = errors.New("the capture is damaged")
)

// inspector sees each frame before the pipeline does, and counts the bytes of decompressed bodies.
type inspector interface {
	pipeline.Inspector
	frame(*source.Frame)
	decompressedBytes() uint64
}

// replay runs a capture through a pipeline with the most tolerant settings that a sensor may have. Repairs compensates
// for the capture faults that mirror ports and NIC offloading cause.
func replay(ctx context.Context, capture []byte, in inspector) error {
	p := pipeline.New(pipeline.Config{
		IgnoreChecksums: true, Midstream: true, Repairs: pipeline.AllRepairs(), Files: &file.Config{Keep: bodyMax},
		Limits: registry.Limits{HTTP: http.Limits{BodyBytesMax: bodyMax, DecodedBytesMax: 2 * bodyMax}},
	}, []pipeline.Inspector{in}, nil)
	defer p.Close()
	defer p.Flush()
	return readFrames(ctx, capture, func(f *source.Frame) error {
		if in.decompressedBytes() > decompressedMax {
			return errDecompressLimit
		}
		in.frame(f)
		p.Frame(f)
		return nil
	})
}

// readFrames calls emit for each readable frame, and then reports any damage of the capture.
func readFrames(ctx context.Context, capture []byte, emit func(*source.Frame) error) error {
	src := source.PcapBytes("evidence", capture)
	err := src.Run(ctx, emit)
	if c := src.Counters(); err == nil && c.Truncated+c.Invalid > 0 {
		return errDamaged
	}
	return err
}
