package mysql

import (
	"bytes"
	"strconv"

	"fengsui/capture/proto/wire"
)

// Commands (MySQL Client/Server Protocol, Command Phase).
const (
	comQuit           = 1
	comInitDB         = 2
	comQuery          = 3
	comFieldList      = 4
	comStatistics     = 9
	comProcessKill    = 12
	comChangeUser     = 17
	comBinlogDump     = 18
	comStmtPrepare    = 22
	comStmtExecute    = 23
	comStmtLongData   = 24
	comStmtClose      = 25
	comStmtFetch      = 28
	comBinlogDumpGTID = 30
	comLast           = 32  // the highest command code
	commandLogin      = 255 // not in the protocol: marks the login transaction
)

// commandNames is indexed by command and never written.
var commandNames = [...]string{
	"SLEEP", "QUIT", "INIT_DB", "QUERY", "FIELD_LIST", "CREATE_DB",
	"DROP_DB", "REFRESH", "SHUTDOWN", "STATISTICS", "PROCESS_INFO", "CONNECT", "PROCESS_KILL",
	"DEBUG", "PING", "TIME", "DELAYED_INSERT", "CHANGE_USER",
	"BINLOG_DUMP", "TABLE_DUMP", "CONNECT_OUT", "REGISTER_SLAVE", "STMT_PREPARE", "STMT_EXECUTE",
	"STMT_SEND_LONG_DATA", "STMT_CLOSE", "STMT_RESET", "SET_OPTION",
	"STMT_FETCH", "DAEMON", "BINLOG_DUMP_GTID", "RESET_CONNECTION", "CLONE",
}

// Capability flags.
const (
	capConnectWithDB    = 0x8
	capCompress         = 0x20
	capProtocol41       = 0x200
	capSSL              = 0x800
	capSecureConnection = 0x8000
	capPluginAuth       = 0x80000
	capConnectAttrs     = 0x100000
	capLenencAuth       = 0x200000
	capDeprecateEOF     = 0x1000000
	capZstd             = 0x4000000
	capQueryAttributes  = 0x8000000
	// statusMoreResults is a server status flag, not a capability: another result set follows.
	statusMoreResults = 0x8
)

const (
	headerBytes     = 4
	packetMax       = 64 << 10 // the parser keeps at most this many bytes of a packet
	payloadLenMax   = 0xffffff // the protocol's limit; a payload of this size continues in the next packet
	protocolVersion = 10
	// The first byte of a server's packet marks its type.
	markerOK        = 0x00
	markerMore      = 0x01 // more authentication data
	markerLocalFile = 0xfb
	markerEOF       = 0xfe
	markerError     = 0xff
)

// greeting is the server's initial handshake packet.
type greeting struct {
	version string
	caps    uint32
	plugin  string
}

// parseGreeting parses the server's greeting. Here and below, r.Text reads a NUL-terminated string, and r.Short reports
// whether a read has gone past the end of the packet.
func parseGreeting(b []byte) (g greeting, ok bool) {
	r := wire.NewReader(b)
	if r.U8() != protocolVersion {
		return g, false
	}
	g.version = string(r.Text())
	// Skip the connection ID, the first part of the salt and a filler byte.
	r.Skip(4 + 8 + 1)
	g.caps = uint32(r.LE16())
	if r.Short() {
		return g, false
	}
	if r.Len() == 0 {
		return g, true
	}
	// Skip the character set and the status flags.
	r.Skip(1 + 2)
	g.caps |= uint32(r.LE16()) << 16
	saltLen := int(r.U8())
	// Skip the reserved bytes and the rest of the salt.
	r.Skip(10 + max(13, saltLen-8))
	g.plugin = string(bytes.TrimRight(r.Rest(), "\x00"))
	return g, true
}

// handshakeResponse is the client's reply to the greeting.
type handshakeResponse struct {
	caps     uint32
	user     string
	database string
	plugin   string
	program  string
}

// parseHandshakeResponse parses the client's reply to the greeting.
func parseHandshakeResponse(b []byte) (p handshakeResponse, ok bool) {
	r := wire.NewReader(b)
	p.caps = uint32(r.LE16())
	if p.caps&capProtocol41 == 0 { // a client older than MySQL 4.1
		// Skip the maximum packet size. The user name, the authentication data and the database follow. The
		// authentication data is read and discarded.
		r.Skip(3)
		p.user = string(r.Text())
		if p.caps&capConnectWithDB != 0 {
			r.Text()
			p.database = string(r.Text())
		}
		return p, !r.Short()
	}
	p.caps |= uint32(r.LE16()) << 16
	// Skip the maximum packet size, the character set and the filler. An SSL request ends here.
	r.Skip(4 + 1 + 23)
	if r.Len() == 0 && p.caps&capSSL != 0 {
		return p, !r.Short()
	}
	p.user = string(r.Text())
	switch {
	// Each case skips the authentication data in one of its three encodings.
	case p.caps&capLenencAuth != 0:
		readLenencString(&r)
	case p.caps&capSecureConnection != 0:
		r.Skip(int(r.U8()))
	default:
		r.Text()
	}
	// The remaining fields are optional, so the packet is valid even if they are truncated.
	ok = !r.Short()
	if p.caps&capConnectWithDB != 0 {
		p.database = string(r.Text())
	}
	if p.caps&capPluginAuth != 0 && r.Len() > 0 {
		p.plugin = string(r.Text())
	}
	if p.caps&capConnectAttrs != 0 && r.Len() > 0 {
		attributes := wire.NewReader(readLenencString(&r))
		// Look for the client program's name in at most 64 connection attributes, and keep at most 256 bytes of it.
		// "program_name" takes precedence over "_client_name".
		for range 64 {
			name := readLenencString(&attributes)
			value := readLenencString(&attributes)
			if attributes.Short() {
				break
			}
			if string(name) == "program_name" || p.program == "" && string(name) == "_client_name" {
				p.program = string(value[:min(len(value), 256)])
			}
			if attributes.Len() == 0 {
				break
			}
		}
	}
	return p, ok
}

// readLenencInt reads a length-encoded integer.
func readLenencInt(r *wire.Reader) uint64 {
	switch c := r.U8(); c {
	case 0xfc:
		return uint64(r.LE16())
	case 0xfd:
		return uint64(r.LE24())
	case 0xfe:
		return r.LE64()
	default:
		return uint64(c)
	}
}

// readLenencString reads a length-encoded string.
func readLenencString(r *wire.Reader) []byte {
	n := readLenencInt(r)
	if n > uint64(r.Len()) {
		// A negative count puts the reader into its failed state, so that Short reports true.
		r.Skip(-1)
		return nil
	}
	return r.Bytes(int(n))
}

// parseOK returns the number of affected rows and the status flags of an OK packet. It skips the last insert ID, which
// lies between them.
func parseOK(b []byte) (rows uint64, status uint16) {
	r := wire.NewReader(b[1:])
	rows = readLenencInt(&r)
	readLenencInt(&r)
	return rows, r.LE16()
}

// parseError reads an ERR packet.
func parseError(b []byte) (code string, text []byte) {
	r := wire.NewReader(b[1:])
	code = strconv.Itoa(int(r.LE16()))
	// Skip the SQL state: "#" and five characters.
	if p := r.Peek(); len(p) >= 6 && p[0] == '#' {
		r.Skip(6)
	}
	return code, r.Rest()
}

// formatRow formats a text row as comma-separated values, with NULL for a missing value.
func formatRow(b []byte, columns uint64) (line []byte, ok bool) {
	r := wire.NewReader(b)
	for i := range columns {
		if i > 0 {
			line = append(line, ',')
		}
		// In a row, this byte (0xfb) means NULL.
		if p := r.Peek(); len(p) > 0 && p[0] == markerLocalFile {
			r.Skip(1)
			line = append(line, "NULL"...)
			continue
		}
		line = append(line, readLenencString(&r)...)
		if r.Short() {
			return line, false
		}
	}
	return line, true
}

// statementText returns the SQL text of COM_QUERY. If attributes is set, the text follows a block of query attributes
// (MySQL 8.0.23), which is skipped. If that block is malformed, all of b is returned.
func statementText(b []byte, attributes bool) []byte {
	if !attributes {
		return b
	}
	r := wire.NewReader(b)
	n := readLenencInt(&r)
	readLenencInt(&r) // number of parameter sets, always one
	if r.Short() || n > uint64(r.Len()) {
		return b
	}
	if n == 0 {
		return r.Rest()
	}
	// The attributes are a null bitmap, a flag that must be 1, the type and name of each, and then the values.
	nulls := r.Bytes(int(n+7) / 8)
	if r.U8() != 1 {
		return b
	}
	types := make([]byte, n)
	for i := range types {
		// Keep the type. Skip the flags byte and the name that follow it.
		types[i] = r.U8()
		r.Skip(1)
		readLenencString(&r)
	}
	for i, t := range types {
		if r.Short() {
			return b
		}
		if nulls[i/8]&(1<<(i%8)) != 0 {
			continue
		}
		switch t {
		case 1: // TINY
			r.Skip(1)
		case 2, 13: // SHORT, YEAR
			r.Skip(2)
		case 3, 4, 9: // LONG, FLOAT, INT24
			r.Skip(4)
		case 5, 8: // DOUBLE, LONGLONG
			r.Skip(8)
		case 7, 10, 11, 12: // TIMESTAMP, DATE, TIME, DATETIME
			r.Skip(int(r.U8()))
		default:
			readLenencString(&r)
		}
	}
	if r.Short() {
		return b
	}
	return r.Rest()
}
