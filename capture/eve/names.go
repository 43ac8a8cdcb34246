package eve

// pathOverrides maps, for each event type, field names to EVE paths where defaultPath does not apply. Read-only.
//
//   - A leading slash places the field next to the protocol's object instead of inside it.
//   - A trailing ! writes only the first element of a list.
//   - A component that ends with [] combines parallel lists into a list of objects.
//   - An empty path omits the field.
var pathOverrides = map[string]map[string]string{
	"smtp": mailPaths, "pop3": mailPaths, "imap": mailPaths,
	"quic": {
		"tls.client.server_name": "sni", "tls.client.ja3": "ja3.hash", "fengsui.tls.client.ja3_string": "ja3.string",
		"fengsui.tls.client.ja4": "ja4", "fengsui.tls.client.alpn": "client_alpns", "tls.server.ja3s": "ja3s.hash",
		"fengsui.tls.server.ja3s_string": "ja3s.string", "fengsui.quic.sni": "",
	},
	"dcerpc": {
		"fengsui.dcerpc.interfaces.uuid":       "interfaces[].uuid",
		"fengsui.dcerpc.interfaces.version":    "interfaces[].version",
		"fengsui.dcerpc.interfaces.ack_result": "interfaces[].ack_result",
	},
	"smb": {
		"fengsui.smb.dcerpc.interfaces.uuid":       "dcerpc.interfaces[].uuid",
		"fengsui.smb.dcerpc.interfaces.version":    "dcerpc.interfaces[].version",
		"fengsui.smb.dcerpc.interfaces.ack_result": "dcerpc.interfaces[].ack_result",
	},
}

// mailPaths holds the paths of email fields, which EVE writes in an object next to the protocol's. Read-only.
var mailPaths = map[string]string{
	"email.from.address":          "/email.from!",
	"email.to.address":            "/email.to",
	"email.cc.address":            "/email.cc",
	"email.reply_to.address":      "/email.reply_to",
	"email.subject":               "/email.subject",
	"email.message_id":            "/email.message_id",
	"email.x_mailer":              "/email.x_mailer",
	"email.origination_timestamp": "",
	"email.attachments.file.name": "/email.attachment",
	"fengsui.email.date":          "/email.date",
	"fengsui.email.url":           "/email.url",
	"fengsui.email.body_md5":      "/email.body_md5",
	"fengsui.email.status":        "/email.status",
	"fengsui.email.bytes":         "",
}
