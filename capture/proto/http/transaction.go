package http

import (
	"fengsui/capture/file"
	"fengsui/capture/flow"
	"fengsui/capture/proto"
	"fengsui/internal/strutil"
)

// Progress of one side of a transaction.
const (
	NotStarted = iota // no byte yet
	InLine            // request or status line incomplete
	InHeaders         // line complete, headers incomplete
	InBody            // headers complete
	InTrailer         // body complete, trailer of a chunked body incomplete
	Done              // message complete
)

// Header is one header field. The values of a repeated field are joined with ", ", as in libhtp, Suricata's HTTP
// parser.
type Header struct {
	Name  []byte // as sent
	Value []byte // without surrounding white space, continuation lines unfolded
}

// Body is a message body after transfer and content decoding. Only its beginning is kept, up to the body limit.
type Body struct {
	Data      []byte // the first bytes, up to the body limit
	Total     uint64 // decoded bytes seen, also past the limit
	Wire      uint64 // bytes on the wire, before decoding
	Truncated bool   // Data is incomplete because of the limit, lost bytes or an early end
	Done      bool   // no more body bytes will arrive
}

// Message holds the parts common to requests and responses. Names such as http.header in its comments are the keywords
// with which detection rules inspect a field.
type Message struct {
	Line     []byte   // request or status line without line end
	Protocol []byte   // "HTTP/1.1" as sent
	Headers  []Header // in order of first appearance
	// RawHeaders is the header block as sent, from the byte after the first line up to and including the blank line.
	RawHeaders []byte
	// NormHeaders is the buffer of http.header. It has "Name: value\r\n", with a normalised value, for each header
	// except Cookie and Set-Cookie.
	NormHeaders []byte
	// HeaderNames is the buffer of http.header_names. It lists the names in order, as in "\r\nHost\r\nAccept\r\n\r\n".
	HeaderNames []byte
	// Start is the buffer of http.start: the first line followed by the raw headers.
	Start []byte
	// Cookie is the value of Cookie (requests) or Set-Cookie (responses).
	Cookie []byte
	// Trailers are headers after a chunked body.
	Trailers []Header
	Body     Body
	// ContentLength is the declared length, -1 when absent or invalid.
	ContentLength int64
	Chunked       bool
	Gap           bool // bytes of this message were lost
}

// Get returns the value of the first header of that name (compared without case), nil when absent.
func (m *Message) Get(name string) []byte {
	for i := range m.Headers {
		if strutil.EqualFold(m.Headers[i].Name, name) {
			return m.Headers[i].Value
		}
	}
	return nil
}

// Request is the client's side.
type Request struct {
	Message
	Method []byte // as sent
	RawURI []byte // as sent
	// URI is the normalised URI: percent-decoded once, path cleaned as libhtp does (see uri.go), with the query.
	URI []byte
	// Host is the host name in lower case without port, from the URI or else from the Host header; HostRaw is as sent.
	Host, HostRaw []byte
}

// Response is the server's side.
type Response struct {
	Message
	StatCode []byte // three digits as sent
	StatMsg  []byte // reason phrase
	Status   int    // StatCode as a number; 0 if it is not numeric
}

// Transaction is one request with its response.
type Transaction struct {
	proto.State
	Request  Request
	Response Response
	// RequestSeen and ResponseSeen report whether each side exists; a response may arrive without its request.
	RequestSeen, ResponseSeen bool

	// progress and files are indexed by flow.Direction.
	progress      [2]int
	files         [2][]*file.File
	continued     bool     // 100 Continue was seen
	hostAnomalies []string // anomalies in the host name; reported once the request is complete
}

// Protocol implements proto.Transaction.
func (t *Transaction) Protocol() string { return "http" }

// Progress implements proto.Transaction.
func (t *Transaction) Progress(dir flow.Direction) int { return t.progress[dir] }

// Complete implements proto.Transaction.
func (t *Transaction) Complete(dir flow.Direction) bool { return t.progress[dir] == Done }

// Side returns the message of one direction.
func (t *Transaction) Side(dir flow.Direction) *Message {
	if dir == flow.ToServer {
		return &t.Request.Message
	}
	return &t.Response.Message
}

var _ proto.Transaction = (*Transaction)(nil)
