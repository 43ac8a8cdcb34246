package field

// Protocols returns the keyword tables of all protocols that rules can match.
func Protocols() []Protocol {
	list := []Protocol{
		http(),
		http2(),
		webSocket(),
		dns(),
		mdns(),
		mqtt(),
		rfb(),
		dnp3(),
		modbus(),
		tls(),
		quic(),
		tlcp(),
		ssh(),
		irc(),
		telnet(),
		imap(),
		pop3(),
		sip(),
		ftpData(),
		ftp(),
		smtp(),
		dceRPC(),
		dhcp(),
		ntp(),
		tftp(),
		snmp(),
		ike(),
		smb(),
		mysql(),
		pgsql(),
		krb5(),
		ldap(),
		mssql(),
		tns(),
		redis(),
		mongodb(),
		enip(),
		bitTorrentDHT(),
		nfs(),
		rdp(),
	}
	for i := range list {
		withFiles(&list[i]) // adds the file keywords if the protocol carries files
	}
	return list
}
