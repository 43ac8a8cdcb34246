package syslog

import (
	"bytes"
	"context"
	"fmt"
	"net"

	"fengsui/capture/logs"
)

// Config configures one syslog input.
type Config struct {
	Listen   string // IP:port
	Protocol string // udp, tcp or relp
	TLS      bool   // for tcp and relp only
	Clients  string // PEM file of the CAs that must have issued a sender's certificate; "" = any sender
}

// Protocols.
const (
	UDP  = "udp"
	TCP  = "tcp"
	RELP = "relp"
)

// New returns the default configuration: UDP on the port of RFC 5426.
func New() *Config { return &Config{Listen: "0.0.0.0:514", Protocol: UDP} }

// Settings implements logs.Input.
func (c *Config) Settings() []logs.Setting {
	return []logs.Setting{
		{Name: "listen", Doc: "address senders reach", To: &c.Listen, Check: logs.CheckListen},
		{Name: "protocol", Doc: "udp, tcp or relp", To: &c.Protocol, Check: func(s string) string {
			if s != UDP && s != TCP && s != RELP {
				return "is not one of udp, tcp, relp"
			}
			return ""
		}},
		{Name: "tls", Doc: "senders must speak TLS", To: &c.TLS},
		{
			Name: "clients",
			Doc:  "PEM file with the authorities of senders' own certificates",
			To:   &c.Clients,
			File: true,
		},
	}
}

// Check implements logs.Input.
func (c *Config) Check() string {
	switch {
	case c.Protocol == UDP && c.TLS:
		return "tls needs protocol tcp or relp"
	case c.Clients != "" && !c.TLS:
		return "clients has no meaning without tls"
	}
	return ""
}

// Run implements logs.Input.
func (c *Config) Run(ctx context.Context, in logs.Intake) error {
	if c.Protocol == UDP {
		return logs.Datagrams(ctx, in, c.Listen, func(out logs.Out) logs.DatagramHandler {
			return func(from *logs.Sender, d *logs.Datagram) error {
				line := bytes.TrimRight(d.Bytes, "\r\n\x00")
				if len(line) == 0 {
					return nil
				}
				return out.Line(from, line)
			}
		})
	}
	handle := serveTCP
	if c.Protocol == RELP {
		handle = serveRELP
	}
	var l net.Listener
	l, err := (&net.ListenConfig{}).Listen(ctx, "tcp", c.Listen)
	if err != nil {
		return fmt.Errorf("listen for syslog: %w", err)
	}
	if !c.TLS {
		return logs.Serve(ctx, in, l, func(ctx context.Context, conn net.Conn, from *logs.Sender) error {
			return handle(ctx, in, conn, from)
		})
	}
	config, err := logs.ServerTLS(in, c.Clients)
	if err != nil {
		_ = l.Close()
		return err
	}
	return logs.Serve(ctx, in, l, func(ctx context.Context, conn net.Conn, from *logs.Sender) error {
		secured, err := logs.Secure(ctx, conn, config, from)
		if err != nil {
			return err
		}
		return handle(ctx, in, secured, from)
	})
}
