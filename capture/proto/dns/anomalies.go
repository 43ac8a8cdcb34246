package dns

// Anomalies lists the names that Transaction.Anomalies can hold, as used by the rule keyword app-layer-event:dns.
// The list has Suricata's names, and also the message defects that malformation.go detects. It is read-only.
var Anomalies = []string{
	"excessive_iterations", "infinite_loop", "invalid_additionals",
	"invalid_address_length", "invalid_authorities", "invalid_opcode", "invalid_option",
	"invalid_pointer", "malformed_data", "name_over_255", "name_too_long",
	"not_a_request", "not_a_response", "oversized_signature", "record_overrun",
	"tkey_missing", "too_many_labels", "z_flag_set",
}
