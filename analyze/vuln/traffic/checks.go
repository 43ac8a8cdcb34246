package traffic

import (
	"slices"
	"strings"

	"fengsui/analyze/vuln"
	"fengsui/capture/event"
	"fengsui/capture/password"
)

// check is a vulnerability that can be recognized from a single traffic event.
type check struct {
	name             string
	kinds            string // event kinds, separated by spaces
	matches          func(*event.Event) bool
	severity         vuln.Severity
	tag              string
	titleEN, titleZH string
	solution         string // only in Chinese, the language of remediation tickets
}

// checks lists all checks. Each entry gives, in order: the name, the event kinds, the predicate, the severity, the tag,
// the English and Chinese titles, and the solution.
var checks = []check{
	{
		"plain-password", "ftp telnet pop3 imap redis ldap mqtt", plainLogin, vuln.Medium, vuln.TagPassword,
		"Passwords are sent in clear", "口令明文传输", "改用加密的协议（SSH、SFTP、TLS），并更换用过的口令",
	},
	{
		"weak-password",
		"ftp telnet pop3",
		func(e *event.Event) bool { return weakLogin(e) && !isDefaultAccount(e) },
		vuln.High,
		vuln.TagPassword,
		"An account has a weak password", "账号使用弱口令", "更换口令，并启用口令复杂度策略",
	},
	{
		"default-account",
		"ftp telnet pop3",
		func(e *event.Event) bool { return weakLogin(e) && isDefaultAccount(e) },
		vuln.Critical,
		vuln.TagPassword,
		"A default account has a weak password", "默认账号使用弱口令", "停用或重命名默认账号，并更换口令",
	},
	{
		"default-database-account",
		"mysql pgsql mssql tns mongodb",
		func(e *event.Event) bool { return isDefaultAccount(e) && succeeded(e) },
		vuln.Low,
		vuln.TagConfiguration,
		"A database's default account is used over the network", "数据库默认账号可远程登录", "为应用建立权限最小的账号，默认账号只许本机登录",
	},
	{
		"anonymous-ftp",
		"ftp",
		func(e *event.Event) bool { return isAnonymous(e) && fieldIs(e, event.FTPCompletionCode, "230") },
		vuln.Medium,
		vuln.TagConfiguration,
		"FTP lets anybody in", "FTP 允许匿名登录", "关闭匿名登录",
	},
	{
		"default-community",
		"snmp",
		func(e *event.Event) bool { return succeeded(e) && fieldIs(e, event.SNMPCommunity, "public", "private") },
		vuln.Medium,
		vuln.TagPassword,
		"SNMP answers a default community", "SNMP 使用默认团体名", "改用 SNMPv3，或更换团体名",
	},
	{
		"open-vnc", "rfb", isPasswordlessVNC, vuln.Critical, vuln.TagConfiguration,
		"VNC asks for no password", "VNC 无需口令", "启用认证，并只许堡垒机访问",
	},
	{
		"smb1",
		"smb",
		func(e *event.Event) bool { return fieldIs(e, event.SMBDialect, "NT LM 0.12", "NT LANMAN 1.0") },
		vuln.Medium,
		vuln.TagConfiguration,
		"SMB version 1 is enabled", "启用了 SMBv1", "停用 SMBv1",
	},
	{
		"ssh1",
		"ssh",
		func(e *event.Event) bool { return fieldIs(e, event.SSHServerProtoVersion, "1.3", "1.5", "1.99") },
		vuln.Medium,
		vuln.TagConfiguration,
		"SSH version 1 is offered", "启用了 SSH 第 1 版", "只启用 SSH 第 2 版",
	},
	// The titles of the following TLS checks matter: vuln.Merge uses them to match the same findings from scanners.
	{
		"ssl3", "tls", negotiated("ssl", "3"), vuln.Medium,
		vuln.TagConfiguration, "SSL 3 enabled", "启用了 SSL 3", solutionModernTLS,
	},
	{
		"tls1.0", "tls", negotiated("tls", "1.0"), vuln.Low,
		vuln.TagConfiguration, "TLS 1.0 enabled", "启用了 TLS 1.0", solutionModernTLS,
	},
	{
		"tls1.1", "tls", negotiated("tls", "1.1"), vuln.Low,
		vuln.TagConfiguration, "TLS 1.1 enabled", "启用了 TLS 1.1", solutionModernTLS,
	},
	{
		"expired-certificate", "tls", hasExpiredCertificate, vuln.Medium,
		vuln.TagConfiguration, "The certificate has expired", "证书已过期", "更换证书",
	},
}

const solutionModernTLS = "只启用 TLS 1.2 及以上版本，或 TLCP"

// fieldIs reports whether a field, or the first value of a list, equals one of the texts, ignoring case.
func fieldIs(e *event.Event, name event.Name, texts ...string) bool {
	f := e.Find(name)
	if f == nil || f.Type() != event.TypeText {
		return false
	}
	value := e.Raw(f)
	return slices.ContainsFunc(texts, func(text string) bool {
		return len(text) == len(value) && strings.EqualFold(text, string(value))
	})
}

// fieldNumber returns the value of a numeric field, or 0 if it is absent. A boolean field is 1 if true.
func fieldNumber(e *event.Event, name event.Name) uint64 {
	if f := e.Find(name); f != nil {
		return f.Number()
	}
	return 0
}

func succeeded(e *event.Event) bool   { return fieldIs(e, event.EventOutcome, "success") }
func isAnonymous(e *event.Event) bool { return fieldIs(e, event.UserName, "anonymous", "ftp") }

// weakLogin reports whether e is a successful cleartext login whose password the parser has tagged as weak.
func weakLogin(e *event.Event) bool { return fieldIs(e, event.Tags, password.Tag) && plainLogin(e) }

func isDefaultAccount(e *event.Event) bool {
	return fieldIs(e, event.UserName, "root", "admin", "administrator", "guest", "cisco", "huawei", "h3c", "pi", "sa",
		"sys", "system", "postgres", "scott")
}

// plainLogin reports whether e is a successful login with a cleartext password. FTP's code 230 means logged in. MQTT
// events are handled after the switch.
func plainLogin(e *event.Event) bool {
	switch e.Kind {
	case "ftp":
		return fieldIs(e, event.FTPCommand, "PASS") && fieldIs(e, event.FTPCompletionCode, "230") && !isAnonymous(e)
	case "telnet":
		return telnetLogin(e)
	case "pop3":
		return fieldIs(e, event.POP3RequestCommand, "PASS") && succeeded(e)
	case "imap":
		return fieldIs(e, event.IMAPCommand, "LOGIN") && succeeded(e)
	case "redis":
		return fieldIs(e, event.DBOperation, "AUTH") && succeeded(e)
	case "ldap":
		return fieldNumber(e, event.LDAPRequestBindRequestPasswordSent) == 1 && succeeded(e)
	}
	return fieldNumber(e, event.MQTTPasswordSet) == 1 && succeeded(e)
}

// telnetLogin reports whether a telnet login succeeded. Telnet has no success status, so the server must have answered
// with neither a refusal nor another prompt.
func telnetLogin(e *event.Event) bool {
	// The event must be the input at a password prompt. Skip it if the server refused it, or if it is a command.
	if fieldIs(e, event.EventOutcome, "failure") || e.Find(event.ProcessCommandLine) != nil ||
		!strings.Contains(strings.ToLower(e.Text(event.TelnetPrompt)), "pass") {
		return false
	}
	answer := e.Text(event.TelnetOutput)
	// Output that ends in a colon is another prompt.
	return answer != "" && !strings.HasSuffix(answer, ":")
}

// isPasswordlessVNC reports whether a VNC session used the security type None. A framebuffer width shows that the
// server accepted the client.
func isPasswordlessVNC(e *event.Event) bool {
	const none = 1
	return fieldNumber(e, event.RFBAuthenticationSecurityType) == none && fieldNumber(e, event.RFBFramebufferWidth) > 0
}

// negotiated returns a predicate that matches handshakes with the given protocol and version in which a cipher was
// chosen.
func negotiated(protocol, version string) func(*event.Event) bool {
	return func(e *event.Event) bool {
		return fieldIs(e, event.TLSVersion, version) && fieldIs(e, event.TLSVersionProtocol, protocol) &&
			e.Find(event.TLSCipher) != nil
	}
}

func hasExpiredCertificate(e *event.Event) bool {
	end := e.Find(event.TLSServerNotAfter)
	return end != nil && int64(end.Number()) < e.When().UnixMicro()
}
