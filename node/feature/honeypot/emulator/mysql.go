package emulator

import (
	"bytes"
	"crypto/rand"
	"strings"

	"fengsui/internal/lazyregexp"
)

const (
	mysqlVersion    = "5.7.36-log"
	mysqlOK         = "\x00\x00\x00\x02\x00\x00\x00" // OK packet: no rows affected, autocommit, no warnings
	mysqlEOF        = "\xfe\x00\x00\x02\x00"
	mysqlUserOffset = 32 // offset of the user name in the client's handshake response

	comQuit, comInitDB, comQuery, comPing = 1, 2, 3, 14
)

var (
	sqlExploitPattern = lazyregexp.New(`(?i)into\s+(out|dump)file|load_file|load\s+data|soname|` +
		`general_log|sys_(eval|exec)|^\s*(drop|grant|create\s+user)\s`)
	sqlPivotPattern = lazyregexp.New(`(?i)change\s+master|federated`)
)

// mysql is one session of the emulated MySQL server. sequence is the sequence number of the next packet to send.
type mysql struct {
	*session
	sequence byte
}

// serveMySQL emulates a MySQL server that accepts any login and answers queries with canned results.
func serveMySQL(s *session) {
	// salt is random text. Its first 20 bytes are the authentication salt, and the next two serve as the connection ID.
	m, salt := &mysql{session: s}, rand.Text()
	// The greeting consists of protocol version 10, the server version, the connection ID, the first 8 bytes of the
	// salt, a block of flags, the rest of the salt, and the name of the authentication plugin. The flags announce
	// protocol 4.1 and utf8, without TLS or compression.
	m.send("\x0a" + mysqlVersion + "\x00" + salt[20:22] + "\x00\x00" + salt[:8] +
		"\x00" + "\x0f\xa2\x21\x02\x00\x08\x00\x15" + strings.Repeat("\x00", 10) +
		salt[8:20] + "\x00mysql_native_password\x00")
	login := m.receive()
	if len(login) <= mysqlUserOffset {
		return
	}
	user, _, _ := bytes.Cut(login[mysqlUserOffset:], []byte{0})
	s.record(Login, string(user), "accepted")
	m.send(mysqlOK)
	// The first byte of a packet is the command, and the rest is its text.
	for p := m.receive(); len(p) > 0 && p[0] != comQuit; p = m.receive() {
		switch text := string(p[1:]); p[0] {
		case comQuery:
			m.query(text)
		case comInitDB:
			m.query("use " + text)
		case comPing:
			m.send(mysqlOK)
		default:
			s.record(Command, text, "Unknown command")
			// This is an error packet with the code 1047 and the SQL state 08S01.
			m.send("\xff\x17\x04#08S01Unknown command")
		}
	}
}

func (m *mysql) receive() []byte {
	// A packet begins with a 3-byte little-endian (le) length and a 1-byte sequence number.
	head := m.readN(4)
	if head == nil {
		return nil
	}
	m.sequence = head[3] + 1
	return m.readN(int(le.Uint32(head) & 0xffffff))
}

func (m *mysql) send(packets ...string) {
	var b []byte
	for _, p := range packets {
		// Precede each packet with its 3-byte length and its sequence number.
		b = append(le.AppendUint32(b, uint32(len(p))|uint32(m.sequence)<<24), p...)
		m.sequence++
	}
	m.respond(b)
}

func (m *mysql) query(text string) {
	// Classify the statement for the transcript. Bridge is an attempt to reach another machine through the honeypot.
	action := Command
	if sqlPivotPattern.MatchString(text) {
		action = Bridge
	} else if sqlExploitPattern.MatchString(text) {
		action = Exploit
	}
	column, rows := m.result(strings.ToLower(text))
	m.record(action, text, strings.Join(rows, ", "))
	if column == "" {
		m.send(mysqlOK)
		return
	}
	lengthPrefixed := func(s string) string { return string([]byte{byte(len(s))}) + s }
	// The result set is the column count (1), the definition of the column, EOF, the rows, and EOF.
	//
	// The definition consists of the catalog "def", three empty schema and table names, the column's name, an empty
	// original name, and a fixed block that declares a utf8 VARCHAR of 255 bytes.
	packets := []string{
		"\x01",
		lengthPrefixed("def") + "\x00\x00\x00" + lengthPrefixed(column) +
			"\x00" + "\x0c\x21\x00\xff\x00\x00\x00\xfd\x00\x00\x00\x00\x00",
		mysqlEOF,
	}
	for _, row := range rows {
		packets = append(packets, lengthPrefixed(row))
	}
	m.send(append(packets, mysqlEOF)...)
}

// result returns a canned result with one column. The column is "" for a statement without a result set.
func (m *mysql) result(query string) (column string, rows []string) {
	// Each entry is a substring to look for, the column name, and then the rows. The first match wins.
	for _, known := range [][]string{
		{"version_comment", "@@version_comment", "MySQL Community Server (GPL)"},
		{"version", "version()", mysqlVersion},
		{"max_allowed_packet", "@@max_allowed_packet", "4194304"},
		{"@@hostname", "@@hostname", m.Host},
		{"user()", "user()", "root@%"},
		{"show databases", "Database", "information_schema", "mysql", "oa", "portal"},
		{"show tables", "Tables", "document", "sys_role", "sys_user"},
		{"select", "id"},
		{"show", "Value"},
	} {
		if strings.Contains(query, known[0]) {
			return known[1], known[2:]
		}
	}
	return "", nil
}
