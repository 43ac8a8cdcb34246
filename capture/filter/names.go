package filter

// constants maps the names that a pcap filter expression may use as numbers to their values. tcpflags and the names
// that end in "type" or "code" are header offsets, and the others are field values. The map is read-only.
var constants = map[string]uint32{
	"tcpflags": 13, "tcp-fin": 1, "tcp-syn": 2, "tcp-rst": 4,
	"tcp-push": 8, "tcp-ack": 16, "tcp-urg": 32, "tcp-ece": 64, "tcp-cwr": 128,
	"icmptype": 0, "icmpcode": 1, "icmp6type": 0, "icmp6code": 1,
	"icmp-echoreply": 0, "icmp-unreach": 3, "icmp-sourcequench": 4,
	"icmp-redirect": 5, "icmp-echo": 8, "icmp-routeradvert": 9, "icmp-routersolicit": 10,
	"icmp-timxceed": 11, "icmp-paramprob": 12, "icmp-tstamp": 13, "icmp-tstampreply": 14,
	"icmp-ireq": 15, "icmp-ireqreply": 16, "icmp-maskreq": 17, "icmp-maskreply": 18,
	"icmp6-destinationunreach": 1, "icmp6-packettoobig": 2, "icmp6-timeexceeded": 3,
	"icmp6-parameterproblem": 4, "icmp6-echo": 128, "icmp6-echoreply": 129,
	"icmp6-multicastlistenerquery":    130,
	"icmp6-multicastlistenerreportv1": 131,
	"icmp6-multicastlistenerdone":     132,
	"icmp6-routersolicit":             133,
	"icmp6-routeradvert":              134, "icmp6-neighborsolicit": 135,
	"icmp6-neighboradvert": 136, "icmp6-redirect": 137, "icmp6-routerrenum": 138,
	"icmp6-nodeinformationquery":      139,
	"icmp6-nodeinformationresponse":   140,
	"icmp6-ineighbordiscoverysolicit": 141,
	"icmp6-ineighbordiscoveryadvert":  142,
	"icmp6-multicastlistenerreportv2": 143,
}

// ipProtocols maps names to IP protocol numbers. It is read-only.
var ipProtocols = map[string]uint32{
	"icmp": 1, "igmp": 2, "ipip": 4, "tcp": 6, "igrp": 9, "udp": 17,
	"ipv6": 41, "gre": 47, "esp": 50, "ah": 51, "icmp6": 58, "ipv6-icmp": 58,
	"ospf": 89, "pim": 103, "vrrp": 112, "carp": 112, "sctp": 132,
}

// etherTypes maps names to Ethernet types. It is read-only.
var etherTypes = map[string]uint32{
	"ip":       0x0800,
	"arp":      0x0806,
	"rarp":     0x8035,
	"ip6":      0x86dd,
	"aarp":     0x80f3,
	"atalk":    0x809b,
	"decnet":   0x6003,
	"sca":      0x6007,
	"lat":      0x6004,
	"mopdl":    0x6001,
	"moprc":    0x6002,
	"loopback": 0x9000,
}

// services maps the service names that are common in filters to ports. It is read-only.
var services = map[string]uint32{
	"ftp-data": 20, "ftp": 21, "ssh": 22, "telnet": 23, "smtp": 25,
	"domain": 53, "bootps": 67, "bootpc": 68, "tftp": 69, "gopher": 70, "finger": 79,
	"http": 80, "www": 80, "kerberos": 88, "pop3": 110, "sunrpc": 111,
	"auth": 113, "nntp": 119, "ntp": 123, "epmap": 135, "loc-srv": 135, "netbios-ns": 137,
	"netbios-dgm": 138, "netbios-ssn": 139, "imap": 143, "imap2": 143, "snmp": 161,
	"snmptrap": 162, "snmp-trap": 162, "bgp": 179, "irc": 194, "ldap": 389, "https": 443,
	"microsoft-ds": 445, "submissions": 465, "isakmp": 500, "syslog": 514,
	"submission": 587, "ldaps": 636, "imaps": 993, "pop3s": 995,
	"socks": 1080, "openvpn": 1194, "ms-sql-s": 1433, "ms-sql-m": 1434,
	"radius": 1812, "radius-acct": 1813, "mqtt": 1883, "nfs": 2049, "mysql": 3306,
	"ms-wbt-server": 3389, "sip": 5060, "sip-tls": 5061,
	"postgresql": 5432, "amqp": 5672, "redis": 6379, "http-alt": 8080,
}
