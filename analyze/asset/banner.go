package asset

import (
	"cmp"
	"fmt"
	"strings"

	"fengsui/internal/lazyregexp"
)

// products maps lower-case banner keywords to software. The first match wins, so forks come before their origins. It is
// read-only.
var products = [...]struct{ word, name, cpe string }{
	{"openssh_for_windows", "OpenSSH", "openbsd:openssh"},
	{"openssh", "OpenSSH", "openbsd:openssh"},
	{"dropbear", "Dropbear", "dropbear_ssh_project:dropbear_ssh"},
	{"libssh", "libssh", "libssh:libssh"},
	{"openresty", "OpenResty", "openresty:openresty"},
	{"tengine", "Tengine", "alibaba:tengine"},
	{"nginx", "nginx", "f5:nginx"},
	{"apache-coyote/1.1", "Tomcat", "apache:tomcat"}, // the number is the connector's version
	{"tomcat", "Tomcat", "apache:tomcat"},
	{"apache/", "Apache httpd", "apache:http_server"},
	{"apache httpd", "Apache httpd", "apache:http_server"},
	{"microsoft-iis", "IIS", "microsoft:internet_information_services"},
	{"weblogic server", "WebLogic", "oracle:weblogic_server"},
	{"websphere application server", "WebSphere", "ibm:websphere_application_server"},
	{"tongweb", "TongWeb", "tongtech:tongweb"},
	{"wildfly", "WildFly", "redhat:wildfly"},
	{"jetty", "Jetty", "eclipse:jetty"},
	{"resin", "Resin", "caucho:resin"},
	{"lighttpd", "lighttpd", "lighttpd:lighttpd"},
	{"goahead", "GoAhead", "embedthis:goahead"},
	{"miniserv", "Webmin", "webmin:webmin"},
	{"werkzeug", "Werkzeug", "palletsprojects:werkzeug"},
	{"gunicorn", "Gunicorn", "gunicorn:gunicorn"},
	{"squid", "Squid", "squid-cache:squid"},
	{"vsftpd", "vsftpd", "vsftpd_project:vsftpd"},
	{"proftpd", "ProFTPD", "proftpd:proftpd"},
	{"pure-ftpd", "Pure-FTPd", "pureftpd:pure-ftpd"},
	{"filezilla server", "FileZilla Server", "filezilla-project:filezilla_server"},
	{"serv-u ftp server", "Serv-U", "solarwinds:serv-u"},
	{"postfix", "Postfix", "postfix:postfix"},
	{"exim", "Exim", "exim:exim"},
	{"sendmail", "Sendmail", "sendmail:sendmail"},
	{"coremail", "Coremail", "coremail:coremail_xt"},
	{"dovecot", "Dovecot", "dovecot:dovecot"},
	{"samba", "Samba", "samba:samba"},
	{"mariadb", "MariaDB", "mariadb:mariadb"},
	{"mysql", "MySQL", "oracle:mysql"},
	{"pgsql", "PostgreSQL", "postgresql:postgresql"},
	{"mssql", "SQL Server", "microsoft:sql_server"},
	{"redis", "Redis", "redis:redis"},
	{"memcached", "Memcached", "memcached:memcached"},
	{"elasticsearch", "Elasticsearch", "elastic:elasticsearch"},
}

// systems maps lower-case keywords to operating systems. The first match wins. It is read-only.
var systems = [...][2]string{
	{"windows nt 10", "Windows 10 or later"},
	{"windows nt 6.1", "Windows 7"},
	{"windows nt 5.1", "Windows XP"},
	{"windows", "Windows"},
	{"msft", "Windows"},
	{"microsoft-", "Windows"},
	{"(win32)", "Windows"},
	{"(win64)", "Windows"},
	{"harmony", "HarmonyOS"},
	{"android", "Android"},
	{"iphone", "iOS"},
	{"ipad", "iOS"},
	{"mac os x", "macOS"},
	{"kylin", "Linux, Kylin"},
	{"uos", "Linux, UOS"},
	{"euler", "Linux, openEuler"},
	{"ubuntu", "Linux, Ubuntu"},
	{"debian", "Linux, Debian"},
	{"centos", "Linux, CentOS"},
	{"red hat", "Linux, Red Hat"},
	{"linux", "Linux"},
	{"udhcp", "Linux"},
	{"freebsd", "FreeBSD"},
	{"comware", "H3C Comware"},
	{"cisco", "Cisco IOS"},
}

// SystemOf guesses the operating system from a banner, a user agent or a DHCP vendor class. It returns "" if there is
// no hint.
func SystemOf(text string) string {
	text = strings.ToLower(text)
	for _, s := range systems {
		if strings.Contains(text, s[0]) {
			return s[1]
		}
	}
	return ""
}

var (
	// leadingVersion matches the version that follows a product's keyword. It captures the dotted number, and a suffix
	// such as "p1" or "k".
	leadingVersion = lazyregexp.New(`^[ /_(v-]*(\d+(?:\.\d+)*)(p\d+|[a-z]\b)?`)
	// productNamePattern captures the name and the optional version at the start of a banner, as in "Name/1.2".
	productNamePattern = lazyregexp.New(`^([A-Za-z][\w .-]{0,40}?)(?:[/_ -]v?(\d+(?:\.\d+)+)|[/(,;]|$)`)
	// serverLine captures the value of the Server header.
	serverLine = lazyregexp.New(`(?im)^server:[ \t]*([^\r\n]+)`)
	// tomcatPage captures the name and version in the heading of a page that Tomcat has generated.
	tomcatPage = lazyregexp.New(`<(?:title|h3)>Apache (Tomcat/[\d.]+)`)
	// elasticPage captures the version in the JSON that Elasticsearch serves at its root.
	elasticPage = lazyregexp.New(`(?s)"number" ?: ?"([\d.]+)".*"lucene_version"`)
)

// Recognise identifies a server's software from its protocol and banner.
func Recognise(protocol, banner string) OpenPort {
	port := OpenPort{Protocol: protocol}
	banner = sanitize(banner)
	searchText := strings.ToLower(banner)
	// Rewrite some banners so that they contain a keyword of products, followed by the version. A database's banner
	// may be only a version, and Apache's may lack the slash of its keyword.
	switch {
	case banner == "":
		return port
	case protocol == "mysql" && strings.Contains(searchText, "-mariadb"):
		// a prefix that MariaDB sends for old clients
		searchText = "mariadb " + strings.TrimPrefix(searchText, "5.5.5-")
	case protocol == "mysql" || protocol == "pgsql" || protocol == "mssql":
		searchText = protocol + " " + searchText
	case searchText == "apache":
		searchText += "/"
	}
	for _, p := range products {
		_, rest, found := strings.Cut(searchText, p.word)
		if !found {
			continue
		}
		version, update := "*", "*"
		if m := leadingVersion.FindStringSubmatch(rest); m != nil {
			port.Version = m[1] + m[2]
			version = m[1] + m[2]
			// A suffix such as OpenSSH's "p1" goes into the CPE's update field. A single letter stays in the version.
			if len(m[2]) > 1 {
				version = m[1]
				update = m[2]
			}
		}
		port.Product = p.name
		port.CPE = fmt.Sprintf("cpe:2.3:a:%s:%s:%s:*:*:*:*:*:*", p.cpe, version, update)
		return port
	}
	// No known product matches. HTTP, SSH and RTSP have a field for the product name, so the name in the banner is
	// taken as it is. That is not done for other protocols, whose greetings are free text with dates in them.
	if m := productNamePattern.FindStringSubmatch(banner); m != nil &&
		(protocol == "http" || protocol == "ssh" || protocol == "rtsp") {
		port.Product = strings.TrimSpace(m[1])
		port.Version = m[2]
	}
	return port
}

// ReadAnswer identifies the service and the operating system from the first bytes that a server sent. Unknown fields
// stay empty.
func ReadAnswer(answer []byte) (s OpenPort, system string) {
	protocol, banner := identifyProtocol(string(answer))
	return Recognise(protocol, banner), SystemOf(banner)
}

// identifyProtocol recognises a protocol from a server's first bytes. banner is the part of them that describes the
// software.
func identifyProtocol(text string) (protocol, banner string) {
	line, _, _ := strings.Cut(text, "\n")
	begins := func(prefix string) bool { return strings.HasPrefix(text, prefix) }
	switch upper := strings.ToUpper(text); {
	case begins("SSH-"):
		// The line has the form "SSH-protocolversion-software".
		_, banner, _ = strings.Cut(line[len("SSH-"):], "-")
		return "ssh", banner
	case begins("HTTP/") || begins("RTSP/"):
		head, body, _ := strings.Cut(text, "\r\n\r\n")
		if version := submatch(elasticPage, body); version != "" {
			return "http", "elasticsearch " + version
		}
		// The first four letters are the protocol's name.
		return strings.ToLower(text[:4]), cmp.Or(submatch(tomcatPage, body), submatch(serverLine, head))
	case begins("220") && (strings.Contains(upper, "FTP") || strings.Contains(upper, "FILEZILLA")) &&
		!strings.Contains(upper, "SMTP"):
		return "ftp", line
	case begins("220") && (strings.Contains(upper, "SMTP") || strings.Contains(upper, "MAIL")):
		return "smtp", line
	case begins("+OK"):
		return "pop3", line
	case begins("* OK"):
		// Skip the list of capabilities, which is in brackets.
		return "imap", line[strings.LastIndexByte(line, ']')+1:]
	case begins("$") && strings.Contains(text, "redis_version:"), begins("-NOAUTH"), begins("-DENIED"),
		begins("-ERR wrong number"):
		_, version, _ := strings.Cut(text, "redis_version:")
		version, _, _ = strings.Cut(version, "\r")
		return "redis", "redis " + version
	case begins("VERSION "):
		return "memcached", "memcached " + line[len("VERSION "):]
	case begins("RFB 0"):
		return "rfb", ""
	case begins("@RSYNCD"):
		return "rsync", ""
	case text == "S" || text == "N": // the reply to a request for TLS
		return "pgsql", ""
	}
	return identifyBinaryProtocol(text)
}

// identifyBinaryProtocol recognises a binary protocol from a server's first bytes. It returns "" for an unknown one.
func identifyBinaryProtocol(b string) (protocol, banner string) {
	switch {
	// Telnet starts with option negotiation: IAC, then WILL, WONT, DO or DONT.
	case len(b) >= 3 && b[0] == 0xff && b[1] >= 0xfb:
		return "telnet", ""
	case len(b) < 11: // too short for the checks below
		return "", ""
	// "SMB" follows the four bytes of the NetBIOS header and the first byte of the SMB magic number.
	case b[5:8] == "SMB":
		return "smb", ""
	case b[:2] == "\x03\x00" && b[5] == 0xd0: // X.224: connection confirmed
		return "rdp", ""
	// A MySQL handshake has protocol version 10, followed by the server's version.
	case b[1:5] == "\x00\x00\x00\x0a":
		banner, _, _ = strings.Cut(b[5:], "\x00")
		return "mysql", banner
	case b[1:5] == "\x00\x00\x00\xff": // a MySQL error packet: this host may not connect
		return "mysql", ""
	case b[:2] == "\x04\x01" && b[8] == 0: // a TDS PRELOGIN reply, whose first option gives the offset of the version
		const tdsHeaderBytes = 8
		versionOffset := int(b[9])<<8 + int(b[10])
		if at := tdsHeaderBytes + versionOffset; at+4 <= len(b) {
			major, minor := b[at], b[at+1]
			build := int(b[at+2])<<8 | int(b[at+3])
			return "mssql", fmt.Sprintf("%d.%d.%d", major, minor, build)
		}
	}
	return "", ""
}

func submatch(re *lazyregexp.Regexp, text string) string {
	if m := re.FindStringSubmatch(text); m != nil {
		return m[1]
	}
	return ""
}
