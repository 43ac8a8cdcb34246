package eve

import (
	"strings"

	"fengsui/capture/file"
	"fengsui/capture/flow"
	"fengsui/capture/jsontext"
	"fengsui/capture/packet"
	"fengsui/capture/proto"
	"fengsui/capture/proto/dns"
	"fengsui/capture/proto/http"
	"fengsui/capture/proto/tls"
)

// typeName returns the event type of a transaction: the protocol's name with underscores for hyphens.
func typeName(tx proto.Transaction) string {
	name := tx.Protocol()
	if strings.IndexByte(name, '-') >= 0 {
		return strings.ReplaceAll(name, "-", "_")
	}
	return name
}

// writeTx writes a finished transaction, its anomalies and its files.
func (l *Logger) writeTx(p *packet.Packet, f *flow.Flow, dir flow.Direction, tx proto.Transaction) {
	kind := typeName(tx)
	if l.cfg.Types.Has(kind) && shouldLog(tx) {
		recordStart := len(l.buf)
		b := l.beginRecord(p, f, recordDirection(kind, dir, tx), kind)
		switch kind {
		case "http", "smtp", "smb":
			b = appendUint(b, "tx_id", tx.ID())
		}
		if withTx := l.appendTransaction(b, tx); len(withTx) > len(b) {
			l.buf = withTx
			l.endRecord()
		} else { // the transaction appended nothing, so drop the record that was begun
			l.buf = l.buf[:recordStart]
		}
	}
	if l.logAnomalies {
		for _, name := range tx.Base().Anomalies {
			l.writeAnomaly(p, f, dir, tx, name)
		}
	}
	if !l.logFiles {
		return
	}
	if c, ok := tx.(proto.FileCarrier); ok {
		for _, d := range [2]flow.Direction{flow.ToServer, flow.ToClient} {
			for _, carried := range c.Files(d) {
				l.writeFile(p, f, d, tx, carried)
			}
		}
	}
}

// shouldLog reports whether a transaction holds enough for a record. A TLS session needs both hellos, or the
// ClientHello and the alert that rejected it.
func shouldLog(tx proto.Transaction) bool {
	if t, ok := tx.(*tls.Transaction); ok {
		return t.Client.Seen && (t.Server.Seen || t.Alert != 0)
	}
	return true
}

// recordDirection returns the direction of the addresses in a record. As in Suricata, most protocols are logged from
// client to server, and message-based protocols from sender to receiver. A transaction with OneSide set has only one
// direction, which is given by its field Only.
func recordDirection(kind string, dir flow.Direction, tx proto.Transaction) flow.Direction {
	switch kind {
	case "dns", "krb5", "snmp", "sip", "dhcp", "quic", "rdp", "tftp", "ntp", "ike":
		if s := tx.Base(); s.OneSide {
			return s.Only
		}
		return dir
	}
	return flow.ToServer
}

// appendTransaction appends the protocol object of a transaction, such as "http":{…}.
func (l *Logger) appendTransaction(b []byte, tx proto.Transaction) []byte {
	switch t := tx.(type) {
	case *http.Transaction:
		return appendHTTP(b, t)
	case *dns.Transaction:
		if t.MDNS {
			return appendMDNS(b, t)
		}
		return appendDNS(b, t)
	case *tls.Transaction:
		return appendTLS(b, t)
	}
	// The object of any other protocol is built from the fields of the transaction's event.
	return l.appendNested(b, tx)
}

// writeAnomaly writes an anomaly that a parser reported.
func (l *Logger) writeAnomaly(p *packet.Packet, f *flow.Flow, dir flow.Direction, tx proto.Transaction, name string) {
	if s := tx.Base(); s.OneSide {
		dir = s.Only
	}
	b := l.beginRecord(p, f, dir, "anomaly")
	b = appendUint(b, "tx_id", tx.ID())
	b = append(b, `,"anomaly":{`...)
	b = appendString(b, "app_proto", tx.Protocol())
	b = append(b, `,"type":"applayer"`...)
	b = appendString(b, "event", name)
	b = append(b, `,"layer":"proto_parser"}`...)
	l.buf = b
	l.endRecord()
}

// fileHashes lists the digests to log, in Suricata's order. sm3 is a Fengsui extension. Read-only.
var fileHashes = [...]string{"md5", "sha1", "sha256", "sm3"}

// appendFileMembers appends the members of the JSON object that describes a file, without the enclosing braces.
func appendFileMembers(b []byte, tx proto.Transaction, carried *file.File) []byte {
	b = jsontext.WireText(appendKey(b, "filename"), carried.Name)
	b = appendBool(b, "gaps", carried.HasGaps())
	switch carried.State {
	case file.Closed:
		b = appendString(b, "state", "CLOSED")
	case file.Truncated:
		b = appendString(b, "state", "TRUNCATED")
	default:
		b = appendString(b, "state", "UNKNOWN")
	}
	for _, name := range fileHashes {
		if sum := carried.Sum(name); len(sum) > 0 {
			b = append(appendKey(b, name), '"')
			for _, c := range sum {
				b = appendHexByte(b, c)
			}
			b = append(b, '"')
		}
	}
	b = appendBool(b, "stored", carried.Store)
	b = appendUint(b, "size", carried.Size)
	return appendUint(b, "tx_id", tx.ID())
}

// appendFiles appends the files of a transaction to an alert record.
func (l *Logger) appendFiles(b []byte, tx proto.Transaction) []byte {
	c, ok := tx.(proto.FileCarrier)
	if !ok {
		return b
	}
	fileCount := 0
	for _, d := range [2]flow.Direction{flow.ToServer, flow.ToClient} {
		for _, carried := range c.Files(d) {
			fileCount++
			if fileCount == 1 {
				b = append(b, `,"files":[`...)
			} else {
				b = append(b, ',')
			}
			b = append(appendFileMembers(append(b, '{'), tx, carried), '}')
		}
	}
	if fileCount > 0 {
		b = append(b, ']')
	}
	return b
}

// writeFile writes a file with the transaction that carried it.
func (l *Logger) writeFile(
	p *packet.Packet, f *flow.Flow, dir flow.Direction, tx proto.Transaction, carried *file.File,
) {
	b := l.beginRecord(p, f, dir, "fileinfo")
	b = l.appendTransaction(b, tx)
	b = appendString(b, "app_proto", f.App.String())
	b = append(b, `,"fileinfo":{`...)
	b = appendFileMembers(b, tx, carried)
	l.buf = append(b, '}')
	l.endRecord()
}
