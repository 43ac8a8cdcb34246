package snmp

import (
	"cmp"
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
	d := &device{host: host, port: uint16(portNumber), timeout: responseTimeout, secrets: s}
	tick := time.NewTicker(p.Every)
	defer tick.Stop()
	for {
		if err := p.pollOnce(ctx, d, from, out); err != nil && ctx.Err() == nil {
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

// device is a device that is polled.
type device struct {
	host     string
	port     uint16
	timeout  time.Duration
	secrets  *secrets
	accepted int // index of the user or community with which the device last gave values
}

// readValues reads the given subtrees. It tries the users in turn, beginning with the one that worked last.
// Communities are tried in the same way, but only if there is no user: otherwise a device that stays silent would make
// the node send them in clear.
func (d *device) readValues(ctx context.Context, objects []string) (values []gosnmp.SnmpPDU, err error) {
	count := cmp.Or(len(d.secrets.users), len(d.secrets.communities))
	var firstErr error
	for tried := 0; tried < count && ctx.Err() == nil; tried++ {
		index := (d.accepted + tried) % count
		values, err = walkObjects(d.newClient(ctx, index), objects)
		if len(values) > 0 {
			d.accepted = index
			return values, err
		}
		firstErr = cmp.Or(firstErr, err)
	}
	return nil, firstErr
}

// newClient returns a client that asks with the user, or else the community, of the given index.
func (d *device) newClient(ctx context.Context, index int) *gosnmp.GoSNMP {
	client := &gosnmp.GoSNMP{
		Target:    d.host,
		Port:      d.port,
		Transport: "udp",
		Timeout:   d.timeout,
		Retries:   1,
		MaxOids:   gosnmp.MaxOids,
		Context:   ctx,
	}
	if len(d.secrets.users) == 0 {
		client.Version = gosnmp.Version2c
		client.Community = d.secrets.communities[index]
		return client
	}
	user := d.secrets.users[index]
	client.Version = gosnmp.Version3
	client.SecurityModel = gosnmp.UserSecurityModel
	client.SecurityParameters = user.Copy()
	client.MsgFlags = securityFlags(user)
	return client
}

// walkObjects reads the given subtrees. With an error, it returns the values that came before it.
func walkObjects(client *gosnmp.GoSNMP, objects []string) (values []gosnmp.SnmpPDU, _ error) {
	if err := client.Connect(); err != nil {
		return nil, fmt.Errorf("reach %s: %w", client.Target, err)
	}
	defer client.Conn.Close()
	for _, object := range objects {
		err := client.BulkWalk("."+strings.Trim(object, "."), func(v gosnmp.SnmpPDU) error {
			if len(values) == valuesMax {
				return errors.New("it has more than 100000 values: ask for smaller subtrees")
			}
			values = append(values, v)
			return nil
		})
		if err != nil {
			return values, fmt.Errorf("ask %s for %s: %w", client.Target, object, err)
		}
	}
	return values, nil
}

// pollOnce reads all configured objects once. Each table row becomes an event.
func (p *Poll) pollOnce(ctx context.Context, d *device, from *logs.Sender, out logs.Out) error {
	values, err := d.readValues(ctx, p.Objects)
	if err != nil {
		return err
	}
	rows := map[string][]gosnmp.SnmpPDU{}
	var rowOrder []string
	for _, v := range values {
		// row is the index at the end of the OID. The values of one table row have the same index.
		_, row := splitOID(v.Name)
		if _, seen := rows[row]; !seen {
			rowOrder = append(rowOrder, row)
		}
		rows[row] = append(rows[row], v)
	}
	for _, row := range rowOrder {
		if err := out.Event(from, func(e *event.Event) error {
			addValues(e, from.Name+" row="+row, rows[row])
			return nil
		}); err != nil {
			return err
		}
		for _, r := range findReadings(rows[row]) {
			if err := out.Event(from, func(e *event.Event) error {
				r.fill(e, from.Name, row)
				return nil
			}); err != nil {
				return err
			}
		}
	}
	return out.Commit(ctx)
}
