package sigma

import (
	"slices"
	"strings"

	"fengsui/analyze/sigma/rule"
	"fengsui/capture/event"
	"fengsui/capture/normalize"
)

// fieldMapping maps the field names that Sigma rules use for one log source to event field names. A value in names may
// list several event fields, separated by spaces, and any of them may match.
type fieldMapping struct {
	product, category, service string // the log source of the events to which the mapping applies; "" matches any
	names                      map[string]string
}

// webFields maps the names of the W3C log format, which Sigma uses for web servers and proxies.
var webFields = map[string]string{
	"c-uri":           "url.original url.full",
	"cs-uri":          "url.original url.full",
	"c-uri-query":     "url.query url.original",
	"cs-uri-query":    "url.query url.original",
	"c-uri-stem":      "url.path",
	"cs-uri-stem":     "url.path",
	"c-uri-extension": "url.extension",
	"cs-method":       "http.request.method",
	"sc-status":       "http.response.status_code",
	"c-useragent":     "user_agent.original",
	"cs-user-agent":   "user_agent.original",
	"cs-referer":      "http.request.referrer",
	"cs-referrer":     "http.request.referrer",
	"cs-host":         "url.domain",
	"r-dns":           "url.domain",
	"cs-username":     "user.name",
	"cs-content-type": "http.request.mime_type",
	"cs-bytes":        "http.request.bytes",
	"sc-bytes":        "http.response.bytes",
	"cs-version":      "http.version",
	"c-ip":            "source.ip",
	"s-ip":            "destination.ip server.ip",
	"s-port":          "destination.port",
	"s-computername":  "host.name",
	"src_ip":          "source.ip",
	"dst_ip":          "destination.ip",
	"src_port":        "source.port",
	"dst_port":        "destination.port",
}

// fieldMappings holds the mappings for all log sources. Every mapping whose log source matches an event applies to it.
// The first mapping names no log source, so it applies to all events.
var fieldMappings = []fieldMapping{
	{names: map[string]string{
		"SourceName":   "winlog.provider_name",
		"ComputerName": "winlog.computer_name host.name",
		"Hostname":     "winlog.computer_name host.name",
		"Message":      "message",
		"User":         "user.name",
		"md5":          "process.hash.md5",
		"sha1":         "process.hash.sha1",
		"sha256":       "process.hash.sha256",
	}},
	{category: "webserver", names: webFields},
	{category: "proxy", names: webFields},
	{category: "dns", names: map[string]string{
		"query":         "dns.question.name",
		"record_type":   "dns.question.type",
		"answer":        "dns.answers.data",
		"parent_domain": "dns.question.registered_domain",
		"src_ip":        "source.ip",
		"dst_ip":        "destination.ip",
	}},
	{category: "firewall", names: map[string]string{
		"src_ip":   "source.ip",
		"src_port": "source.port",
		"dst_ip":   "destination.ip",
		"dst_port": "destination.port",
		"username": "user.name",
		"action":   "event.action",
		"protocol": "network.transport",
	}},
	{
		category: "antivirus",
		names: map[string]string{
			"Filename":  "file.path file.name",
			"Signature": "threat.name rule.name",
			"Action":    "event.action",
		},
	},
	{
		category: "database",
		names:    map[string]string{"username": "user.name fengsui.db.user", "query": "fengsui.db.statement"},
	},
	{product: "linux", service: "auditd", names: map[string]string{
		"type":      "event.code",
		"SYSCALL":   "auditd.data.syscall",
		"key":       "rule.name",
		"exe":       "process.executable",
		"comm":      "process.name",
		"proctitle": "process.title",
		"cwd":       "process.working_directory",
		"a0":        "auditd.data.a0",
		"a1":        "auditd.data.a1",
		"a2":        "auditd.data.a2",
		"a3":        "auditd.data.a3",
		"a4":        "auditd.data.a4",
		"a5":        "auditd.data.a5",
		"a6":        "auditd.data.a6",
		"a7":        "auditd.data.a7",
		"nametype":  "auditd.data.nametype",
		"unit":      "auditd.data.unit",
		"pid":       "process.pid",
		"ppid":      "process.parent.pid",
		"name":      "file.path",
		"acct":      "user.name",
		"euid":      "user.effective.id",
		"uid":       "user.id",
		"auid":      "user.audit.id",
	}},
	{
		product: "linux",
		service: "sudo",
		names: map[string]string{
			"USER":    "user.effective.name",
			"COMMAND": "process.command_line",
			"PWD":     "process.working_directory",
		},
	},
	{product: "zeek", names: map[string]string{
		"id.orig_h": "source.ip",
		"id.orig_p": "source.port",
		"id.resp_h": "destination.ip",
		"id.resp_p": "destination.port",
		"proto":     "network.transport",
	}},
	{product: "zeek", service: "dns", names: map[string]string{
		"query":      "dns.question.name",
		"qtype_name": "dns.question.type",
		"answers":    "dns.answers.data",
		"rcode_name": "dns.response_code",
	}},
	{product: "zeek", service: "http", names: map[string]string{
		"method":            "http.request.method",
		"uri":               "url.original",
		"host":              "url.domain",
		"user_agent":        "user_agent.original",
		"referrer":          "http.request.referrer",
		"status_code":       "http.response.status_code",
		"resp_mime_types":   "http.response.mime_type",
		"request_body_len":  "http.request.body.bytes",
		"response_body_len": "http.response.body.bytes",
		"username":          "user.name",
	}},
	{product: "zeek", service: "smb_files", names: map[string]string{
		"name":   "fengsui.smb.filename",
		"path":   "fengsui.smb.share",
		"action": "fengsui.smb.command",
		"size":   "fengsui.smb.size",
	}},
	{
		product: "zeek",
		service: "smb_mapping",
		names:   map[string]string{"path": "fengsui.smb.share", "share_type": "fengsui.smb.share_type"},
	},
	{
		product: "zeek",
		service: "dce_rpc",
		names:   map[string]string{"endpoint": "fengsui.dcerpc.endpoint fengsui.smb.dcerpc.endpoint"},
	},
	{product: "zeek", service: "kerberos", names: map[string]string{
		"request_type": "fengsui.krb5.msg_type",
		"client":       "fengsui.krb5.cname",
		"service":      "fengsui.krb5.sname",
		"cipher":       "fengsui.krb5.ticket_encryption",
		"error_msg":    "fengsui.krb5.error_text",
	}},
	{
		product: "zeek",
		service: "rdp",
		names:   map[string]string{"cookie": "fengsui.rdp.cookie", "client_name": "fengsui.rdp.client.client_name"},
	},
	{product: "zeek", service: "x509", names: map[string]string{
		"certificate.serial":  "tls.server.x509.serial_number",
		"certificate.subject": "tls.server.subject",
		"certificate.issuer":  "tls.server.issuer",
	}},
	{product: "zeek", service: "ssl", names: map[string]string{
		"server_name": "tls.client.server_name",
		"subject":     "tls.server.subject",
		"issuer":      "tls.server.issuer",
		"version":     "tls.version",
		"cipher":      "tls.cipher",
		"ja3":         "tls.client.ja3",
		"ja3s":        "tls.server.ja3s",
	}},
}

// eventTimeFields stand for the event's time if the event has no field of that name.
var eventTimeFields = map[string]bool{
	"@timestamp":             true,
	"timestamp":              true,
	"TimeCreated":            true,
	"TimeCreated_SystemTime": true,
	"SystemTime":             true,
	"EventTime":              true,
	"date":                   true,
	"time":                   true,
	"ts":                     true,
}

func (m *fieldMapping) appliesTo(o Origin) bool {
	return o.matchesSource(rule.Source{Product: m.product, Category: m.category, Service: m.service})
}

// isTrafficAlias reports whether a rule's field has a meaning of its own in some kind of traffic.
func isTrafficAlias(field string) bool {
	for _, mapping := range fieldMappings {
		if mapping.names[field] == "" || mapping.appliesTo(Origin{}) {
			continue
		}
		for _, o := range trafficOrigins {
			if mapping.appliesTo(o) {
				return true
			}
		}
	}
	return false
}

// fieldNames lists the event fields that a rule's field may refer to, for events from the log source o. The product,
// category and service of o may each list several names, separated by commas.
func fieldNames(field string, o Origin) []string {
	var all []string
	add := func(names ...string) {
		for _, name := range names {
			if !slices.Contains(all, name) {
				all = append(all, name)
			}
		}
	}
	// An alias is the name that Windows logs use for an event field, such as "Image" for process.executable.
	if target, ok := event.LookupAlias(field); ok {
		add(target.String())
	}
	for _, mapping := range fieldMappings {
		if mapping.appliesTo(o) {
			add(strings.Fields(mapping.names[field])...)
		}
	}
	// When a product's log is normalized, some of its fields are copied into fields of the common event schema. Events
	// from captured traffic (o.Sensor) are not normalized logs, so they have no such copies.
	if o.Product != "" && !o.Sensor {
		for product := range strings.SplitSeq(o.Product, ",") {
			// Add the schema fields into which normalization copies this field of the product.
			add(normalize.Copies(product, field)...)
		}
	}
	if o.hasProduct("zeek") { // fields from an external Zeek that have no name in our schema
		for service := range strings.SplitSeq(o.Service, ",") {
			add("zeek." + service + "." + field)
		}
	}
	// Finally, try the name as written, both as a top-level field and within the data of a Windows event.
	add(field, "winlog.event_data."+field)
	return all
}
