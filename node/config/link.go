package config

import (
	"net"
	"net/netip"
	"slices"
	"strconv"
	"strings"

	"fengsui/federation/link"
)

// ListenTCPKey is the key that opens the TCP port for links. Its default depends on the node: see
// DefaultListenTCP.
const ListenTCPKey = "listen_tcp"

// LinkProxy names the HTTP proxy through which this node may reach other nodes.
type LinkProxy struct {
	URL             string // link_proxy: http://HOST:PORT; "" = none
	CredentialsFile string // link_proxy_credentials_file: its first line is USER:PASSWORD; "" = no authentication
}

func linkKeys() []key[Config] {
	return []key[Config]{
		{
			path:  ListenTCPKey,
			doc:   "also accept links over TCP at listen, for peers without UDP",
			field: func(c *Config) any { return &c.ListenTCP },
		},
		{
			path:  "link_proxy",
			doc:   "HTTP proxy for links where UDP and direct TCP fail",
			field: func(c *Config) any { return &c.LinkProxy.URL },
			check: checkLinkProxy,
		},
		{
			path:       "link_proxy_credentials_file",
			doc:        "file with USER:PASSWORD for that proxy",
			field:      func(c *Config) any { return &c.LinkProxy.CredentialsFile },
			isFilePath: true,
			check:      checkNotEmpty,
		},
	}
}

// DefaultListenTCP sets listen_tcp to the node's default, unless the operator has given a value.
func (c *Config) DefaultListenTCP(listen bool) {
	if listen && !c.IsSet(ListenTCPKey) {
		c.ListenTCP = true
	}
}

func checkLinkProxy(s string) string {
	if strings.Contains(s, "@") {
		return "holds a user or password; put USER:PASSWORD in the file that link_proxy_credentials_file names"
	}
	if _, err := link.NewProxy(s, ""); s != "" && err != nil {
		return "is not the address of an HTTP proxy; write such as http://10.20.0.8:3128"
	}
	return ""
}

func (c *Config) crossCheckLink(add func(key, text, hint string)) {
	if c.LinkProxy.URL == "" && c.LinkProxy.CredentialsFile != "" {
		add("link_proxy_credentials_file", "is given without link_proxy", "add link_proxy, or remove this key")
	}
}

// isLinkPortReserved reports whether the console or the metrics have the TCP port with the number of listen. They keep
// it, because such a configuration was valid before links used TCP.
func (c *Config) isLinkPortReserved() bool {
	listen, err := netip.ParseAddrPort(c.Listen)
	if err != nil || listen.Port() == 0 {
		return false
	}
	return slices.ContainsFunc([]string{c.Console.Listen, c.Metrics.Listen}, func(other string) bool {
		host, port, _ := net.SplitHostPort(other)
		addr, err := netip.ParseAddr(host)
		overlaps := err != nil || addr == listen.Addr() || addr.IsUnspecified() || listen.Addr().IsUnspecified()
		return overlaps && port == strconv.Itoa(int(listen.Port()))
	})
}

// LinkTCP returns the settings for links over TCP. It reads the proxy's credentials from their file.
func (c *Config) LinkTCP() (*link.TCPConfig, error) {
	tcp := &link.TCPConfig{Listen: c.ListenTCP && !c.isLinkPortReserved()}
	if c.LinkProxy.URL == "" {
		return tcp, nil
	}
	credentials, err := ReadSecret("link_proxy_credentials_file", c.LinkProxy.CredentialsFile)
	if err != nil {
		return nil, err
	}
	tcp.Proxy, err = link.NewProxy(c.LinkProxy.URL, string(credentials))
	return tcp, err
}
