package snmp

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/gosnmp/gosnmp"

	"fengsui/capture/event"
	"fengsui/capture/logs"
)

// receiver decodes the traps of one socket.
type receiver struct {
	secrets *secrets
	snmp    *gosnmp.GoSNMP
}

func newReceiver(s *secrets) *receiver {
	r := &receiver{
		secrets: s,
		snmp:    &gosnmp.GoSNMP{Version: gosnmp.Version3, SecurityModel: gosnmp.UserSecurityModel},
	}
	if len(s.users) > 0 {
		table := gosnmp.NewSnmpV3SecurityParametersTable(gosnmp.Logger{})
		for _, u := range s.users {
			// If no key can be derived, the user's traps fail to decode and are counted as malformed.
			_ = table.Add(u.UserName, u.Copy())
		}
		r.snmp.SetTrapSecurityParametersTable(table)
	}
	return r
}

func (r *receiver) datagramHandler(out logs.Out) logs.DatagramHandler {
	return func(from *logs.Sender, d *logs.Datagram) error {
		p, err := r.decode(d.Bytes)
		if err != nil {
			from.Malformed("trap", []byte(err.Error()), time.Now())
			return nil
		}
		err = out.Event(from, func(e *event.Event) error {
			fillTrap(e, from.Name, p)
			return nil
		})
		if err != nil {
			return err
		}
		if p.PDUType != gosnmp.InformRequest {
			return nil
		}
		// An inform must be acknowledged. The response is the same packet with another type.
		p.PDUType = gosnmp.GetResponse
		p.Error = gosnmp.NoError
		p.ErrorIndex = 0
		answer, err := p.MarshalMsg()
		if err == nil {
			err = d.Answer(answer)
		}
		if err != nil {
			from.Malformed("inform without answer", nil, time.Now())
		}
		return nil
	}
}

// decode decodes and authenticates a trap. It recovers from panics, which some hostile messages cause in the library.
func (r *receiver) decode(datagram []byte) (p *gosnmp.SnmpPacket, err error) {
	defer func() {
		if recovered := recover(); recovered != nil {
			p, err = nil, errors.New("the message cannot be read")
		}
	}()
	// false makes the library use the configured security parameters, not those in the message.
	p, err = r.snmp.UnmarshalTrap(datagram, false)
	if err != nil {
		return nil, err
	}
	if p.Version == gosnmp.Version3 {
		if len(r.secrets.users) == 0 {
			return nil, errors.New("no user is configured for version 3")
		}
	} else if !r.secrets.acceptsCommunity(p.Community) {
		return nil, errors.New("the community is not known")
	}
	return p, nil
}

// Run implements logs.Input.
func (p *Poll) Run(ctx context.Context, in logs.Intake) error {
	s, err := readSecrets(p.Secrets)
	if err != nil {
		return err
	}
	var wg sync.WaitGroup
	defer wg.Wait()
	for _, target := range p.Targets {
		wg.Go(func() { p.pollLoop(ctx, in, s, target) })
	}
	return nil
}

const (
	responseTimeout = 5 * time.Second
	valuesMax       = 100_000 // values per poll
)

// pollLoop polls one device until ctx is done.
func (p *Poll) pollLoop(ctx context.Context, in logs.Intake, s *secrets, target string) {
	host, port, _ := net.SplitHostPort(target) // validated with the configuration
	portNumber, _ := strconv.ParseUint(port, 10, 16)
	addr, _ := netip.ParseAddr(host)
	from := in.Sender(target, addr)
	// With logs.Wait, writes block while the event store is backlogged.
	out := in.Open(logs.Wait)
	tick := time.NewTicker(p.Every)
	defer tick.Stop()
	for {
		if err := p.pollOnce(ctx, s, host, uint16(portNumber), from, out); err != nil && ctx.Err() == nil {
			// Malformed counts a failure of the given kind for this device, and keeps the error text as a sample.
			from.Malformed("no answer", []byte(err.Error()), time.Now())
			in.Log().Warn("a device did not answer", "target", target, "error", err)
		}
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
	}
}

// pollOnce reads all configured objects once. Each table row becomes an event.
func (p *Poll) pollOnce(
	ctx context.Context, s *secrets, host string, port uint16, from *logs.Sender, out logs.Out,
) error {
	client := &gosnmp.GoSNMP{
		Target:    host,
		Port:      port,
		Transport: "udp",
		Timeout:   responseTimeout,
		Retries:   1,
		MaxOids:   gosnmp.MaxOids,
		Context:   ctx,
		Version:   gosnmp.Version2c,
	}
	if len(s.users) > 0 {
		client.Version = gosnmp.Version3
		client.SecurityModel = gosnmp.UserSecurityModel
		client.SecurityParameters = s.users[0].Copy()
		client.MsgFlags = securityFlags(s.users[0])
	}
	// If the secrets hold several communities, an arbitrary one of them is used.
	for name := range s.communities {
		client.Community = name
	}
	if err := client.Connect(); err != nil {
		return fmt.Errorf("reach %s: %w", host, err)
	}
	defer client.Conn.Close()
	rows := map[string][]gosnmp.SnmpPDU{}
	rowOrder := []string(nil)
	valueCount := 0
	for _, object := range p.Objects {
		err := client.BulkWalk("."+strings.Trim(object, "."), func(v gosnmp.SnmpPDU) error {
			valueCount++
			if valueCount > valuesMax {
				return errors.New("it has more than 100000 values: ask for smaller subtrees")
			}
			// row is the index at the end of the OID. The values of one table row have the same index.
			_, row := splitOID(v.Name)
			if _, seen := rows[row]; !seen {
				rowOrder = append(rowOrder, row)
			}
			rows[row] = append(rows[row], v)
			return nil
		})
		if err != nil {
			return fmt.Errorf("ask %s for %s: %w", host, object, err)
		}
	}
	for _, row := range rowOrder {
		if err := out.Event(from, func(e *event.Event) error {
			addValues(e, from.Name+" row="+row, rows[row])
			return nil
		}); err != nil {
			return err
		}
	}
	return out.Commit(ctx)
}
