// Package krb5 parses Kerberos 5 (RFC 4120) between clients and the key distribution centre, over UDP and TCP. Over TCP
// each message has a length prefix (7.2.2). Each AS or TGS request, reply or error is a one-directional transaction.
//
// The parser extracts the client and server names, the realm, the encryption types (offered, chosen, and used for the
// ticket), and the error code and text. It does not parse encrypted data, pre-authentication data, or AP exchanges,
// which are embedded in other protocols.
//
// Limits: 128 KiB per TCP message (longer ones are skipped), 16 parts of 4 KiB per name, and 64 encryption types. After
// a gap, a direction waits for data that looks like the start of a message.
//
// Concurrency: a parser belongs to the worker of its flow.
package krb5

// Anomalies lists the names that Transaction.Anomalies can hold. Rules match them with the app-layer-event keyword. It
// is read-only.
var Anomalies = []string{"malformed_data", "weak_encryption"}

const (
	messageMax        = 128 << 10
	namePartsMax      = 16
	stringBytesMax    = 4 << 10
	etypesMax         = 64
	lengthPrefixBytes = 4
)
