package mongodb

import (
	"bytes"
	"compress/zlib"
	"encoding/binary"
	"io"
	"strings"

	"fengsui/capture/proto/wire"
)

// These are the opcodes of the wire protocol, followed by its sizes and flags. Of a message that is longer than
// keptMessageMax bytes, only the beginning is parsed.
const (
	opReply      = 1
	opUpdate     = 2001
	opInsert     = 2002
	opQuery      = 2004
	opGetMore    = 2005
	opDelete     = 2006
	opKill       = 2007
	opCompressed = 2012
	opMsg        = 2013

	headerBytes        = 16
	keptMessageMax     = 64 << 10
	protocolMessageMax = 48<<20 + 16<<10 // the protocol's own limit
	flagMoreToCome     = 0x02            // OP_MSG: more messages follow, and this one gets no reply
	flagChecksum       = 0x01
	zlibID             = 2

	// These limit the length of the texts that are kept, in bytes.
	commandNameMax  = 64
	mechanismMax    = 64
	databaseNameMax = 128
	nameMax         = 256 // of a collection, a namespace or a user
	errorTextMax    = 512
)

// clip returns at most the first limit bytes of b as a string.
func clip(b []byte, limit int) string { return string(b[:min(len(b), limit)]) }

// header is the message header.
type header struct {
	size, id, responseTo uint32
	op                   uint32
}

func parseHeader(b []byte) header {
	le := binary.LittleEndian
	return header{size: le.Uint32(b), id: le.Uint32(b[4:]), responseTo: le.Uint32(b[8:]), op: le.Uint32(b[12:])}
}

func (h header) isPlausible() bool {
	if h.size < headerBytes || h.size > protocolMessageMax {
		return false
	}
	switch h.op {
	case opReply, opUpdate, opInsert, opQuery, opGetMore, opDelete, opKill, opCompressed, opMsg:
		return true
	}
	return false
}

// decompress unwraps OP_COMPRESSED. It returns the original opcode and body, and the name of the compressor. ok reports
// whether the body was recovered, which requires zlib or no compression.
func decompress(b []byte) (op uint32, body []byte, compressor string, ok bool) {
	r := wire.NewReader(b)
	op = r.LE32()
	r.Skip(4) // the uncompressed size
	compressorID := r.U8()
	const noCompressionID, snappyID, zstdID = 0, 1, 3
	switch compressorID {
	case noCompressionID:
		// Short reports whether a read went past the end.
		return op, r.Rest(), "none", !r.Short()
	case snappyID:
		return op, nil, "snappy", false
	case zstdID:
		return op, nil, "zstd", false
	case zlibID:
		z, err := zlib.NewReader(bytes.NewReader(r.Rest()))
		if err != nil {
			return op, nil, "zlib", false
		}
		body, err = io.ReadAll(io.LimitReader(z, keptMessageMax))
		return op, body, "zlib", len(body) > 0 || err == nil
	}
	return op, nil, "unknown", false
}

// request holds the parsed fields of a command.
type request struct {
	name, collection, database string
	text                       []byte // the command as JSON
	user                       string // the user who is authenticating
	mechanism                  string
	documents                  uint64 // number of documents in sections other than the body
	noReply                    bool
}

// parseCommand parses a command document. Its first field names the command, and that field's value is often the
// collection. parseCommand reports whether the document has at least one field.
func (re *request) parseCommand(b []byte) bool {
	d := newDocumentReader(b)
	for first := true; ; first = false {
		e, ok := d.next()
		if !ok {
			return !first
		}
		switch {
		case first:
			re.name = e.name[:min(len(e.name), commandNameMax)]
			if e.kind == bsonString {
				re.collection = clip(e.body, nameMax)
			}
			// A legacy query may wrap the command in this field.
			if (e.name == "$query" || e.name == "query") && e.kind == bsonDocument {
				return re.parseCommand(e.body)
			}
		case e.name == "collection" && e.kind == bsonString && re.name == "getMore":
			re.collection = clip(e.body, nameMax)
		case e.name == "$db" && e.kind == bsonString:
			re.database = clip(e.body, databaseNameMax)
		case e.name == "speculativeAuthenticate" && e.kind == bsonDocument:
			inner := request{}
			inner.parseCommand(e.body)
			re.user = inner.user
			re.mechanism = inner.mechanism
		default:
			re.parseCredential(&e)
		}
	}
}

// parseCredential extracts the mechanism or user name from a field of an authentication command.
func (re *request) parseCredential(e *element) {
	switch {
	case e.name == "mechanism" && e.kind == bsonString:
		re.mechanism = clip(e.body, mechanismMax)
	case e.name == "user" && e.kind == bsonString && re.name == "authenticate":
		re.user = clip(e.body, nameMax)
	case e.name == "payload" && re.name == "saslStart":
		re.user = saslUser(re.mechanism, e.body)
	}
}

// saslUser returns the user name in the first SASL message of SCRAM (RFC 5802 7) or PLAIN (RFC 4616).
func saslUser(mechanism string, payload []byte) string {
	if mechanism == "PLAIN" {
		parts := bytes.SplitN(payload, []byte{0}, 3)
		if len(parts) == 3 {
			return clip(parts[1], nameMax)
		}
		return ""
	}
	if !strings.HasPrefix(mechanism, "SCRAM") {
		return ""
	}
	for _, part := range bytes.Split(payload, []byte{','}) {
		if name, ok := bytes.CutPrefix(part, []byte("n=")); ok {
			name = bytes.ReplaceAll(bytes.ReplaceAll(name, []byte("=2C"), []byte{','}), []byte("=3D"), []byte{'='})
			return clip(name, nameMax)
		}
	}
	return ""
}

// renderDocument appends the top-level BSON document b to dst as JSON, and stops once dst has limit bytes.
func renderDocument(dst, b []byte, limit int) []byte {
	const depth, isArray = 0, false
	return render(dst, b, limit, depth, isArray)
}

// parseRequest parses the body of a client's message. It renders the command as JSON of about limit bytes.
func parseRequest(op uint32, b []byte, limit int) (req request, ok bool) {
	r := wire.NewReader(b)
	switch op {
	case opMsg:
		flags := r.LE32()
		req.noReply = flags&flagMoreToCome != 0
		for r.Len() > 0 {
			// Only the checksum is left.
			if flags&flagChecksum != 0 && r.Len() == 4 {
				break
			}
			if !req.parseSection(&r, limit) {
				break
			}
		}
		return req, req.name != ""
	// The legacy operations begin with four bytes of flags or padding and the name "database.collection". OP_QUERY
	// continues with two counts, and OP_UPDATE and OP_DELETE with their flags.
	case opQuery:
		r.Skip(4)
		namespace := string(r.Text()) // Text reads a NUL-terminated string
		r.Skip(8)
		if r.Short() {
			return req, false
		}
		var collection string
		req.database, collection, _ = strings.Cut(namespace[:min(len(namespace), nameMax)], ".")
		req.text = renderDocument(nil, r.Peek(), limit)
		if collection == "$cmd" {
			return req, req.parseCommand(r.Rest())
		}
		req.name = "find"
		req.collection = collection
		return req, true
	case opInsert, opUpdate, opDelete, opGetMore:
		r.Skip(4)
		namespace := string(r.Text())
		req.database, req.collection, _ = strings.Cut(namespace[:min(len(namespace), nameMax)], ".")
		req.name = map[uint32]string{
			opInsert:  "insert",
			opUpdate:  "update",
			opDelete:  "delete",
			opGetMore: "getMore",
		}[op]
		req.noReply = op != opGetMore
		if op == opUpdate || op == opDelete {
			r.Skip(4)
		}
		if op != opGetMore {
			req.text = renderDocument(nil, r.Rest(), limit)
		}
		return req, !r.Short()
	case opKill:
		req.name = "killCursors"
		req.noReply = true
		return req, true
	}
	return req, false
}

// parseSection parses one section of OP_MSG, and reports whether parsing can continue. Kind 0 is the command document.
// Kind 1 is a sequence of documents, preceded by its size and name. A document begins with its length, and has at least
// five bytes.
func (re *request) parseSection(r *wire.Reader, limit int) bool {
	switch r.U8() {
	case 0:
		p := r.Peek()
		if len(p) < 5 {
			return false
		}
		re.text = renderDocument(re.text, p, limit)
		if !re.parseCommand(p) {
			return false
		}
		n := binary.LittleEndian.Uint32(p)
		if uint64(n) > uint64(len(p)) {
			return false
		}
		r.Skip(int(n))
	case 1:
		// The size counts its own four bytes. The sequence may be truncated.
		rest := int(int32(r.LE32())) - 4
		sequence := wire.NewReader(r.Peek()[:max(0, min(r.Len(), rest))])
		name := sequence.Text()
		if sequence.Short() {
			return false
		}
		for sequence.Len() >= 5 {
			p := sequence.Peek()
			size := binary.LittleEndian.Uint32(p)
			if len(re.text) < limit {
				re.text = append(append(append(re.text, ' '), name...), ' ')
				re.text = renderDocument(re.text, p, limit)
			}
			re.documents++
			if size < 5 || uint64(size) > uint64(len(p)) {
				break
			}
			sequence.Skip(int(size))
		}
		if rest > r.Len() {
			return false
		}
		r.Skip(rest)
	default:
		return false
	}
	return !r.Short()
}

// reply holds the parsed fields of a server's reply. rows is the number of documents that were returned or affected.
// moreReplies means that the server will send further replies to the same request.
type reply struct {
	failed      bool
	code        int64
	errorText   string
	rows        uint64
	hasRows     bool
	saslDone    bool // the SASL exchange is complete
	moreReplies bool
}

// parseReply parses the body of a server's message.
func parseReply(op uint32, b []byte) (result reply, ok bool) {
	r := wire.NewReader(b)
	switch op {
	case opMsg:
		result.moreReplies = r.LE32()&flagMoreToCome != 0
		// The first section must be of kind 0, which holds the reply document.
		if r.U8() != 0 {
			return result, false
		}
		result.parseDocument(r.Rest())
		return result, !r.Short()
	case opReply:
		// Skip the flags, the cursor ID and the starting position. The number of documents follows.
		r.Skip(16)
		n := r.LE32()
		if r.Short() {
			return result, false
		}
		result.rows = uint64(n)
		result.hasRows = true
		// A single document may be the result of a command, or an error.
		if n == 1 {
			result.parseDocument(r.Rest())
		}
		return result, true
	}
	return result, false
}

// parseDocument reads the status, the error and the row count from a reply document.
func (r *reply) parseDocument(b []byte) {
	d := newDocumentReader(b)
	for {
		e, ok := d.next()
		if !ok {
			return
		}
		n, numeric := e.number()
		switch {
		case e.name == "ok" && numeric:
			r.failed = r.failed || n == 0
		case e.name == "code" && numeric:
			r.code = n
		case (e.name == "errmsg" || e.name == "$err") && e.kind == bsonString:
			r.errorText = clip(e.body, errorTextMax)
			r.failed = r.failed || e.name == "$err"
		case e.name == "n" && numeric && n >= 0:
			r.rows = uint64(n)
			r.hasRows = true
		case e.name == "cursor" && e.kind == bsonDocument:
			r.parseCursor(e.body)
		case e.name == "writeErrors" && e.kind == bsonArray:
			in := newDocumentReader(e.body)
			if first, ok := in.next(); ok {
				r.failed = true
				r.parseDocument(first.body)
			}
		case e.name == "done" && numeric:
			r.saslDone = n != 0
		case e.name == "speculativeAuthenticate" && e.kind == bsonDocument:
			var inner reply
			inner.parseDocument(e.body)
			r.saslDone = inner.saslDone
		}
	}
}

func (r *reply) parseCursor(b []byte) {
	d := newDocumentReader(b)
	for {
		e, ok := d.next()
		if !ok {
			return
		}
		if (e.name == "firstBatch" || e.name == "nextBatch") && e.kind == bsonArray {
			r.rows = countFields(e.body)
			r.hasRows = true
		}
	}
}
