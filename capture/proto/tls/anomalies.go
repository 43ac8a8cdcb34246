package tls

// Anomalies lists the names that Transaction.Anomalies can hold, as used by the rule keyword app-layer-event:tls. It is
// read-only.
var Anomalies = []string{
	"certificate_invalid_date", "certificate_invalid_der",
	"certificate_invalid_length", "certificate_invalid_serial", "certificate_invalid_version",
	"certificate_missing_element", "certificate_unknown_element",
	"dataleak_heartbeat_mismatch", "handshake_invalid_length", "heartbeat_message",
	"invalid_alert_message", "invalid_certificate",
	"invalid_handshake_message", "invalid_heartbeat_message", "invalid_record_length",
	"invalid_record_type", "invalid_record_version", "invalid_sni_length",
	"invalid_sni_type", "invalid_ssl_record", "invalid_sslv2_header",
	"multiple_sni_extensions", "overflow_heartbeat_message", "too_many_subject_alternative_names",
}
