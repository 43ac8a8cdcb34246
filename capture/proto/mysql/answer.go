package mysql

import (
	"encoding/binary"

	"fengsui/capture/flow"
	"fengsui/capture/proto"
	"fengsui/capture/proto/database"
	"fengsui/capture/proto/wire"
)

// responseStage is the part of a response that comes next.
type responseStage uint8

const (
	atResultHeader responseStage = iota // expecting the first packet of a result
	atColumns                           // reading column definitions
	atRows
)

// responseState tracks the parsing of one command's response.
type responseState struct {
	stage            responseStage
	remaining        uint64 // definition packets still to come, including their EOF markers
	columns          uint64
	endsAfterColumns bool // the response ends with the definitions (PREPARE)
}

// handleServerPacket handles one packet from the server.
func (p *Parser) handleServerPacket(c *proto.Context, f wire.Frame) proto.Verdict {
	body := f.Bytes[headerBytes:]
	switch p.phase {
	case expectGreeting:
		return p.handleGreeting(c, body)
	// The server's packets in these two phases belong to the login.
	case expectHandshakeResponse, authenticating:
		return p.handleAuthResult(body)
	}
	if len(p.unanswered) == 0 {
		return proto.Continue // no command is waiting, so the command's packet was not captured
	}
	t := p.unanswered[0]
	t.Answering = true // the response has begun
	// Cut reports whether the packet was too long to be kept whole.
	finished := p.handleResponsePacket(c, t, body, f.Cut())
	t.Touch(flow.ToClient) // marks the response as changed, so that it is inspected again
	if finished {
		p.unanswered = append(p.unanswered[:0], p.unanswered[1:]...)
		p.finish(t)
	}
	return proto.Continue
}

func (p *Parser) handleGreeting(c *proto.Context, body []byte) proto.Verdict {
	t := p.begin(c, commandLogin)
	t.Operation = "LOGIN"
	p.login = t
	t.Answering = true
	t.Touch(flow.ToClient)
	if len(body) >= 3 && body[0] == markerError {
		t.Fail(parseError(body))
		p.finish(t)
		return proto.Stop
	}
	g, ok := parseGreeting(body)
	if !ok {
		c.Malformed++
		t.Anomaly("malformed_response")
		p.finish(t)
		return proto.Fail
	}
	t.Server, t.Auth = truncateName(g.version), truncateName(g.plugin)
	p.caps = g.caps
	p.phase = expectHandshakeResponse
	return proto.Continue
}

// handleAuthResult handles the server's reply during the login: OK, ERR, or a switch of the authentication method.
func (p *Parser) handleAuthResult(body []byte) proto.Verdict {
	t := p.login
	if len(body) == 0 {
		return proto.Continue
	}
	switch body[0] {
	case markerOK:
		t.Succeed()
		p.finish(t)
		p.phase = commandPhase
		// The rest of the session is compressed, and is not parsed.
		if t.Compressed {
			return proto.Stop
		}
	case markerError:
		if len(body) >= 3 {
			t.Fail(parseError(body))
		}
		p.finish(t)
		return proto.Stop
	case markerEOF:
		r := wire.NewReader(body[1:])
		// During the login, the EOF marker begins a request to switch to the named authentication method.
		if name := r.Text(); len(name) > 0 {
			t.Auth = truncateName(string(name))
		}
	}
	return proto.Continue
}

// handleResponsePacket handles one packet of a command's response, and reports whether it was the last. truncated means
// that body holds only the start of the packet.
func (p *Parser) handleResponsePacket(c *proto.Context, t *Transaction, body []byte, truncated bool) bool {
	if len(body) == 0 {
		return false
	}
	state := &t.response
	// An ERR packet has at least its marker and a two-byte error code.
	if body[0] == markerError && state.stage != atColumns && len(body) >= 3 {
		t.Fail(parseError(body))
		return true
	}
	switch state.stage {
	case atResultHeader:
		return p.handleResultHeader(c, t, body)
	case atColumns:
		state.remaining--
		if state.remaining > 0 {
			return false
		}
		if state.endsAfterColumns {
			t.Succeed()
			return true
		}
		state.stage = atRows
		return false
	}
	// A row with a very long first value also begins with 0xfe, so only a short packet is an EOF. With capDeprecateEOF,
	// the rows end with an OK packet that has this marker and may be longer.
	const shortestLongRow = 9 // the marker and an eight-byte length
	mayBeLongOK := p.caps&capDeprecateEOF != 0 && !truncated
	if body[0] == markerEOF && (len(body) < shortestLongRow || mayBeLongOK) {
		// In an EOF packet, the status flags follow the marker and a two-byte count of warnings.
		status := uint16(0)
		if p.caps&capDeprecateEOF != 0 {
			_, status = parseOK(body)
		} else if len(body) >= 5 {
			status = binary.LittleEndian.Uint16(body[3:])
		}
		return p.endResultSet(t, status)
	}
	// Any other packet is a row. Count it, and for a text query also keep its values for rules to match.
	t.AddRows(1)
	if t.Command == comQuery {
		if line, ok := formatRow(body, state.columns); ok {
			t.keepRowText(line)
		}
	}
	return false
}

// endResultSet ends a result set, and reports whether it was the last one of the response.
func (p *Parser) endResultSet(t *Transaction, status uint16) bool {
	t.Succeed()
	t.response = responseState{}
	return status&statusMoreResults == 0
}

// handleResultHeader handles the first packet of a result, and reports whether the response is complete.
func (p *Parser) handleResultHeader(c *proto.Context, t *Transaction, body []byte) bool {
	state := &t.response
	// eofPackets is the number of EOF packets that follow a list of definitions.
	eofPackets := uint64(1)
	if p.caps&capDeprecateEOF != 0 {
		eofPackets = 0
	}
	// Some commands have responses of a special form. Only comChangeUser, once it has succeeded, goes on to the general
	// forms below.
	switch t.Command {
	case comStatistics:
		t.Succeed()
		return true
	case comFieldList:
		if body[0] == markerEOF {
			t.Succeed()
			return true
		}
		return false
	case comBinlogDump, comBinlogDumpGTID:
		t.Succeed()
		return false // an endless stream
	case comStmtPrepare:
		return p.handlePrepareResponse(c, t, body, eofPackets)
	case comChangeUser:
		if body[0] != markerOK {
			return false // part of the authentication exchange
		}
		p.user = t.User
		p.database = t.Database
	// The response to a fetch has no header, so this packet is already a row or the end of the rows.
	case comStmtFetch:
		state.stage = atRows
		return p.handleResponsePacket(c, t, body, false /* truncated */)
	}
	switch body[0] {
	case markerOK:
		rows, status := parseOK(body)
		if t.Command != comChangeUser {
			t.AddRows(rows)
		}
		if t.Command == comInitDB {
			p.database = t.Database
		} else if t.Operation == "USE" && len(t.Statement) > 0 {
			p.applyUse(t)
		}
		return p.endResultSet(t, status)
	case markerEOF:
		t.Succeed()
		return true
	case markerLocalFile:
		return false // the client sends the file, then OK comes
	}
	r := wire.NewReader(body)
	// The packet begins a result set, and holds its number of columns as a length-encoded integer.
	state.columns = readLenencInt(&r)
	const columnsMax = 4096
	if r.Short() || state.columns == 0 || state.columns > columnsMax {
		c.Malformed++
		t.Anomaly("malformed_response")
		return true
	}
	state.stage = atColumns
	state.remaining = state.columns + eofPackets
	t.AddRows(0) // so that an empty result set reports a row count
	return false
}

// applyUse sets the current database from a USE statement.
func (p *Parser) applyUse(t *Transaction) {
	name := make([]byte, 0, 64)
	// Skip the word USE, and drop spaces, backquotes and semicolons.
	for _, c := range t.Statement[3:] {
		if c > ' ' && c != '`' && c != ';' && len(name) < 64 {
			name = append(name, c)
		}
	}
	p.database = string(name)
	t.Database = p.database
}

// handlePrepareResponse handles the response to STMT_PREPARE and stores the statement.
func (p *Parser) handlePrepareResponse(c *proto.Context, t *Transaction, body []byte, eofPackets uint64) bool {
	r := wire.NewReader(body[1:])
	id := r.LE32()
	columns, params := uint64(r.LE16()), uint64(r.LE16())
	if r.Short() || body[0] != markerOK {
		c.Malformed++
		t.Anomaly("malformed_response")
		return true
	}
	if p.prepared.Put(id, t.Text) {
		t.Anomaly(database.TooManyStatements)
	}
	// The parameter definitions follow, and then the column definitions. An empty list has no EOF packet.
	for _, n := range [...]uint64{params, columns} {
		if n > 0 {
			t.response.remaining += n + eofPackets
		}
	}
	if t.response.remaining == 0 {
		t.Succeed()
		return true
	}
	t.response.stage = atColumns
	t.response.endsAfterColumns = true
	return false
}
