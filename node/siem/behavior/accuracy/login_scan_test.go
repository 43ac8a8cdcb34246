package accuracy

import (
	"fmt"

	"fengsui/capture/event"
)

// parsedLogin is a login as a protocol's parser reports it.
func (o *office) parsedLogin(from, to, user, result string, fields ...any) {
	outcome := "failure"
	if result == "success" {
		outcome = result
	}
	o.add("smb", from, to, 445, append(fields, event.EventCategory, "authentication", event.EventOutcome, outcome,
		event.UserName, user, event.LoginResult, result)...)
}

// attackLogin is like attack, for further scenarios about passwords and databases.
func (o *office) attackLogin(name string, n int) {
	const wrongPassword = "wrong_password"
	foe, slow := o.anywhere(), float64(int(1)<<n)
	switch name {
	case "password-guessing-indirect":
		o.every(slow/4, 200, func(int) { o.parsedLogin(foe, gateway, "admin", wrongPassword, event.LoginAutoRetry, "true") })
	case "old-password":
		o.every(20*float64(n+1), 30, func(int) { o.login(desk(n), person(n), "failure") })
	case "windows-service-guessing":
		o.every(slow/20, 6, func(int) { o.parsedLogin(foe, database, "sa", wrongPassword, event.WinlogProviderName, "MSSQLSERVER") })
	case "password-sweep":
		o.every(slow/4, 30, func(i int) { o.parsedLogin(foe, desk(i), "admin", wrongPassword) })
	case "user-enumeration":
		o.every(slow/4, 50, func(i int) { o.parsedLogin(foe, gateway, person(i), "unknown_user") })
	case "database-name-guessing":
		o.every(slow/4, 50, func(i int) { o.parsedLogin(foe, database, "", "unknown_service", event.DBName, person(i)) })
	case "snmp-community-guessing":
		o.every(slow/4, 50, func(i int) {
			o.add("snmp", foe, gateway, 161, event.SNMPPDUType, "get_request", event.SNMPCommunity, person(i))
		})
	case "web-login-burst":
		o.every(slow/200, 25, func(int) { o.http(foe, "POST", "/login.jsp", "", 200) })
	case "url-password-guessing":
		o.every(slow/20, 50, func(i int) {
			o.add("http", foe, portal, 80, event.URLPath, "/check", event.URLQuery, fmt.Sprint("user=admin&pwd=", i))
		})
	case "password-sprayed":
		o.every(slow/2, 20, func(i int) { o.login(foe, person(i), "failure") })
		o.login(foe, person(20), "success")
	case "weak-password-guessed":
		o.every(slow/20, 6, func(int) { o.parsedLogin(foe, gateway, "root", wrongPassword) })
		o.parsedLogin(foe, gateway, "root", "success", event.Tags, "weak-password")
	case "database-table-dropped":
		o.sql(foe, "DROP", "TABLE "+[]string{"permits", "IF EXISTS citizens", "a, b", "tmp_copy"}[n%4], 0)
	case "database-tables-wiped":
		o.every(slow/4, 30, func(i int) { o.sql(foe, "DROP", fmt.Sprint("TABLE permits", i), 0) })
	}
}

// attackNetwork is like attack, for further scenarios about scans and connections to the outside.
func (o *office) attackNetwork(name string, n int) {
	me, foe, slow := desk(n), o.anywhere(), float64(int(1)<<n)
	switch name {
	case "service-scan":
		ports := []int{21, 22, 135, 445, 1433, 1521, 3306, 5432, 6379, 7001, 9000, 9200, 11211, 27017}
		o.every(slow/4, len(ports), func(i int) { o.probe(me, database, ports[i]) })
	case "stealth-scan":
		o.every(slow*2, 20, func(i int) {
			o.add("flow", foe, portal, 1+i, event.SourcePackets, 1, event.FlowTCPFlagsClient, []string{"F", "UPF"}[n%2])
		})
	case "inbound-sweep":
		o.every(slow*20, 12, func(i int) { o.probe(foe, desk(i), 8080) })
	case "inbound-port-scan":
		o.every(slow*20, 20, func(i int) { o.probe(foe, portal, 8000+i) })
	case "public-sweep":
		o.every(slow/20, 50, func(i int) {
			o.add("flow", foe, fmt.Sprint("203.0.113.", i), 22, event.FlowTCPFlagsClient, "S", event.FlowTCPFlagsServer, "AR")
		})
	case "udp-sweep":
		o.every(slow/200, 100, func(i int) {
			o.add("flow", me, desk(20+i), 137, event.NetworkTransport, "udp", event.DestinationPackets, 0)
		})
	case "outbound-udp-scan":
		o.every(slow/100, 100, func(i int) {
			o.add("flow", me, fmt.Sprint("203.0.113.", i), 5060, event.NetworkTransport, "udp", event.DestinationPackets, 0)
		})
	case "industrial-polling":
		o.add("tunnel", me, foe, 2404, event.TunnelSign, "driven", event.TunnelInner, "iec104")
	case "web-vulnerability-scan":
		paths := []string{"/www.zip", "/a", "/.git/HEAD", "/db.sql", "/phpmyadmin/", "/.env", "/web.config", "/index.bak"}
		o.every(slow/10, len(paths), func(i int) { o.http(foe, "GET", paths[i], "", 404) })
	case "outbound-smb-login":
		o.add("smb", me, foe, []int{445, 139, 8445}[n%3], event.SMBNtlmsspUser, person(n))
	case "irc-bot":
		nick := []string{"[CHN|XP|482913]", "n{CN|W7}qkzhwpe", "[MIPS]73920", "xk29dj"}[n%4]
		o.add("irc", me, foe, 6667, event.IRCCommand, "NICK", event.IRCDirection, "to_server", event.IRCParams, nick)
	}
}
