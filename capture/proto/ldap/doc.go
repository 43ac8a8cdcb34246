// Package ldap parses LDAP versions 2 and 3 (RFC 4511) over TCP, until TLS or SASL encryption begins, and over UDP
// (CLDAP, [MS-ADTS] 6.3.3).
//
// A transaction is a request with all its responses, matched by message ID. An unsolicited response, such as a notice
// of disconnection, is a transaction by itself. The parser extracts operations, distinguished names, attribute types
// and values, search filters as text (RFC 4515), results, and the names of extended operations. Passwords of simple
// binds are not kept, and attribute values never appear in events. StartTLS (4.14) restarts protocol recognition for
// the flow.
//
// Inside a SASL security layer (Kerberos, NTLM), messages are parsed as long as they are only signed. Parsing stops
// when they are encrypted.
//
// The parser does not set proto.Context.Flush, which asks for the raw stream to be matched against the rules at the end
// of each message. If it did, payload rules would evaluate LDAP traffic on any port twice.
//
// Controls, the contents of extended operations, and SASL credentials are not parsed.
//
// Limits per flow: 160 KiB per message (longer ones are skipped), 256 pending requests, and 8192 responses and 4 MiB
// for all of them together. Limits per transaction: 512 responses (more are only counted), 512 attributes, 4 KiB per
// string and 256 KiB in total. After a gap, a direction waits for data that looks like the start of a message.
//
// Concurrency: a parser belongs to the worker of its flow.
package ldap

// Anomalies lists the names that Transaction.Anomalies can hold. Rules match them with app-layer-event:ldap. The list
// must not be modified.
var Anomalies = []string{"incomplete_data", "invalid_data", "request_not_found", "too_many_transactions"}

const (
	messageMax          = 160 << 10
	pendingMax          = 256
	responsesMax        = 512
	textMax             = 4 << 10
	attributesMax       = 512
	transactionBytesMax = 256 << 10 // bytes of strings kept per transaction
	flowBytesMax        = 4 << 20   // the same, for all unfinished transactions of a flow
	flowResponsesMax    = 8192      // responses kept for all unfinished transactions of a flow
	filterMax           = textMax

	startTLSOID = "1.3.6.1.4.1.1466.20037"
)
