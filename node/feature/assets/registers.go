package assets

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"strings"
	"time"

	"fengsui/analyze/asset"
	"fengsui/analyze/document/uservalue"
	"fengsui/capture/zone"
	"fengsui/federation/task"
	"fengsui/node/soc/cases"
)

// RecordStore gives access to the registers that the site's emergency response plan defines. A register is a table of
// records. This package reads the register of admissions, which approves devices for the network, and writes the
// register of changes to network zones.
//
// KeyedRecords returns the records of the register with the given ID, or none if the register has no key (fields that
// identify a record). Record adds a record to the register.
type RecordStore interface {
	KeyedRecords(ctx context.Context, id string) ([]cases.Record, error)
	Record(ctx context.Context, who cases.Caller, id string, in cases.Entry) (cases.RecordList, error)
}

// These are the IDs of the registers, and the Chinese names of their fields: IP address, zone, node, kind and members.
const (
	admissionRegister, addressField = "admission", "IP地址"

	zoneRegister                                  = "zone-log"
	zoneField, nodeField, kindField, membersField = "区域", "节点", "种类", "成员"
)

// admissions maps addresses and networks to whether their admission record is in force. It is empty at a site that does
// not keep the register yet.
type admissions map[netip.Prefix]bool

func (svc *Service) admissions(ctx context.Context) (admissions, error) {
	if svc.cfg.Registers == nil {
		return nil, nil
	}
	records, err := svc.cfg.Registers.KeyedRecords(ctx, admissionRegister)
	all := admissions{}
	for _, r := range records {
		if network, err := uservalue.ParsePrefix(r.Fields[addressField]); err == nil {
			all[network.Masked()] = r.InForce()
		}
	}
	return all, err
}

// isUnapproved reports whether none of a machine's addresses is admitted. The most specific record decides, so one
// device can be refused within an admitted network. If the register is empty, no machine is unapproved.
func (ad admissions) isUnapproved(m *asset.Machine) bool {
	if len(ad) == 0 || m == nil {
		return false
	}
	return !slices.ContainsFunc(m.Addresses, func(a netip.Addr) bool {
		for bits := a.BitLen(); bits >= 0; bits-- {
			network, _ := a.Prefix(bits) // cannot fail, because bits is at most the address's length
			if inForce, ok := ad[network]; ok {
				return inForce
			}
		}
		return false
	})
}

const (
	zonesLoggedMax = 200 // changes logged per start; the rest follow at the next start
	membersTextMax = 3000
	zoneLogDelay   = time.Minute
)

// runZoneLog records the zones in their register, and retries every hour until that succeeds. Once is enough, because
// zones change only when the node starts.
func (svc *Service) runZoneLog(ctx context.Context) {
	if svc.cfg.Registers == nil {
		return
	}
	for wait := zoneLogDelay; ; wait = time.Hour {
		if !task.Sleep(ctx, wait) {
			return
		}
		err := svc.logZones(ctx)
		// ErrUnknown means that the emergency plan has no such register.
		if err == nil || errors.Is(err, cases.ErrUnknown) || ctx.Err() != nil {
			return
		}
		svc.cfg.Logger.Warn("changes of the zones are not in their register yet", "error", err)
	}
}

// logZones adds a record for each zone of this node that is new, changed or removed.
func (svc *Service) logZones(ctx context.Context) error {
	records, err := svc.cfg.Registers.KeyedRecords(ctx, zoneRegister)
	if err != nil {
		return err
	}
	logged := map[string]map[string]string{}
	wanted := map[string]map[string]string{}
	for _, r := range records {
		// Every logged zone is first marked as deleted (已删除). The next loop overwrites those that still exist.
		if name := r.Fields[zoneField]; r.Fields[nodeField] == svc.cfg.Node {
			logged[name] = r.Fields
			wanted[name] = map[string]string{zoneField: name, nodeField: svc.cfg.Node, kindField: "已删除"}
		}
	}
	for _, z := range svc.cfg.Zones {
		wanted[z.Name] = map[string]string{
			zoneField:    z.Name,
			nodeField:    svc.cfg.Node,
			kindField:    z.Kind.String(),
			membersField: membersOf(z),
		}
	}
	changed := slices.DeleteFunc(slices.Sorted(maps.Keys(wanted)), func(name string) bool {
		return maps.Equal(logged[name], wanted[name])
	})
	for _, name := range changed[:min(len(changed), zonesLoggedMax)] {
		// The record is written with the rights of the site's own staff.
		if _, err := svc.cfg.Registers.Record(ctx, cases.Caller{Staff: true}, zoneRegister,
			cases.Entry{Fields: wanted[name]}); err != nil {
			return err
		}
	}
	return nil
}

// membersOf lists a zone's networks, VLANs and VNIs as text. The networks include those in Anywhere, which belong to
// the zone regardless of a packet's tags. A list that is too long is cut, and followed by the number of members.
func membersOf(z zone.Zone) string {
	var members []string
	for _, p := range slices.Concat(z.Networks, z.Anywhere) {
		members = append(members, p.String())
	}
	for _, id := range z.VLANs {
		members = append(members, fmt.Sprint("vlan:", id))
	}
	for _, id := range z.VNIs {
		members = append(members, fmt.Sprint("vni:", id))
	}
	text := cmp.Or(strings.Join(members, " "), "-")
	if len(text) > membersTextMax {
		return fmt.Sprintf("%s … (%d)", text[:membersTextMax], len(members))
	}
	return text
}
