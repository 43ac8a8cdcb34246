package zeek

import (
	"slices"

	"github.com/valyala/fastjson"
)

// logColumns lists columns that occur together in only one of Zeek's logs. A log has several rows, because JSON leaves
// out the columns that are unset. The first row that fits counts.
var logColumns = []struct {
	log             string
	isForConnection bool // the record also has the addresses of a connection
	columns         []string
}{
	{"notice", false, []string{"note", "actions"}},
	{"notice", false, []string{"note", "suppress_for"}},
	{"notice", true, []string{"note"}},
	{"weird", false, []string{"name", "notice"}},
	{"files", false, []string{"fuid", "seen_bytes"}},
	{"files", false, []string{"fuid", "source", "mime_type"}},
	{"conn", true, []string{"conn_state"}},
	{"conn", true, []string{"orig_pkts"}},
	{"conn", true, []string{"orig_bytes"}},
	{"dns", true, []string{"trans_id"}},
	{"dns", true, []string{"query"}},
	{"sip", true, []string{"call_id"}},
	{"smtp", true, []string{"helo"}},
	{"smtp", true, []string{"mailfrom"}},
	{"smtp", true, []string{"trans_depth", "tls"}},
	{"http", true, []string{"request_body_len"}},
	{"http", true, []string{"method", "uri"}},
	{"quic", true, []string{"client_initial_dcid"}},
	{"ssl", true, []string{"established"}},
	{"ssl", true, []string{"server_name"}},
	{"ssh", true, []string{"auth_attempts"}},
	{"ssh", true, []string{"auth_success"}},
	{"ftp", true, []string{"user", "command"}},
	{"dce_rpc", true, []string{"endpoint", "operation"}},
	{"smb_files", true, []string{"action", "name"}},
	{"smb_mapping", true, []string{"share_type"}},
	{"kerberos", true, []string{"request_type"}},
	{"kerberos", true, []string{"till"}},
	{"ntlm", true, []string{"server_nb_computer_name"}},
	{"ntlm", true, []string{"domainname"}},
	{"ntlm", true, []string{"hostname"}},
	{"rdp", true, []string{"security_protocol"}},
	{"rdp", true, []string{"cookie"}},
	{"rfb", true, []string{"server_major_version"}},
	{"ntp", true, []string{"stratum"}},
	{"snmp", true, []string{"get_requests"}},
	{"syslog", true, []string{"facility"}},
	{"mysql", true, []string{"cmd", "arg"}},
	{"ldap_search", true, []string{"deref_aliases"}},
	{"ldap", true, []string{"message_id", "opcode"}},
	{"modbus", true, []string{"func"}},
	{"tunnel", true, []string{"tunnel_type"}},
	{"dpd", true, []string{"analyzer", "failure_reason"}},
	{"analyzer", false, []string{"analyzer_kind", "analyzer_name"}},
	{"dhcp", false, []string{"uids", "msg_types"}},
	{"x509", false, []string{"certificate.serial"}},
	{"ocsp", false, []string{"issuerNameHash", "certStatus"}},
	{"pe", false, []string{"compile_ts", "is_exe"}},
	{"software", false, []string{"software_type", "unparsed_version"}},
	{"known_certs", false, []string{"port_num", "issuer_subject"}},
	{"known_services", false, []string{"port_num", "port_proto"}},
	{"capture_loss", false, []string{"ts_delta", "percent_lost"}},
	{"stats", false, []string{"pkts_proc", "events_proc"}},
	{"packet_filter", false, []string{"node", "filter", "init"}},
}

// IsRecord reports whether a JSON object in the named file is a record of one of Zeek's logs.
func IsRecord(file string, v *fastjson.Value) bool {
	if !v.Exists("ts") {
		return v.Exists("name") && logNameOf("", file) == "loaded_scripts" // the only log without times
	}
	if recognizeLog(v) != "" {
		return true
	}
	// A record with few columns is known by the name that Zeek gives to its file.
	name := logNameOf("", file)
	for _, row := range logColumns {
		if row.log == name {
			return hasConnection(v)
		}
	}
	return name == "known_hosts" || name == "reporter"
}

func hasConnection(v *fastjson.Value) bool {
	return v.Exists("id.orig_h") || v.Exists("id_orig_h") || v.Exists("id", "orig_h")
}

// recognizeLog returns the log that a JSON record names or that its columns show, or "" if it is not known.
func recognizeLog(v *fastjson.Value) string {
	for _, member := range []string{"_path", "@stream"} {
		if name := v.GetStringBytes(member); len(name) > 0 {
			return string(name)
		}
	}
	isForConnection := hasConnection(v)
	isAbsent := func(column string) bool { return !v.Exists(column) }
	for _, row := range logColumns {
		if (isForConnection || !row.isForConnection) && !slices.ContainsFunc(row.columns, isAbsent) {
			return row.log
		}
	}
	return ""
}
