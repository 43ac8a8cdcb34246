// Package addrcheck checks the network addresses of nodes: their form, who answers at them, and whether this machine
// still has the address that it advertises.
//
// An address is only a hint. The peer that answers there proves its identity with its key.
package addrcheck

import (
	"errors"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"strconv"
	"strings"

	"fengsui/internal/lazyregexp"
)

// MaxAddresses limits a list of addresses. A site has at most seven nodes.
const MaxAddresses = 8

// maxAddressBytes is the longest address that the messages between sites carry.
const maxAddressBytes = 128

// hostName matches a DNS name. Its last label is not a number, so that a mistyped IP address is refused.
var hostName = lazyregexp.New(`^([a-z0-9_-]{1,63}\.)*[a-z0-9_-]*[a-z][a-z0-9_-]*\.?$`)

// ParseList returns the addresses in canonical form, without duplicates. An item may hold several, separated by commas.
func ParseList(items []string) ([]string, error) {
	list := []string{}
	for _, item := range items {
		for text := range strings.SplitSeq(item, ",") {
			address, err := parseAddress(strings.TrimSpace(text))
			if err != nil {
				return nil, err
			}
			if !slices.Contains(list, address) {
				list = append(list, address)
			}
			if len(list) > MaxAddresses {
				return nil, fmt.Errorf("too many addresses: give at most %d", MaxAddresses)
			}
		}
	}
	return list, nil
}

// ParseArguments parses the arguments of a command that takes either addresses or the flag --clear.
func ParseArguments(args []string, clearFlag bool) ([]string, error) {
	if clearFlag == (len(args) > 0) {
		return nil, errors.New("want either addresses as host:port, or --clear")
	}
	return ParseList(args)
}

func parseAddress(text string) (string, error) {
	malformed := fmt.Errorf("%.140q is not the address of a node: write host:port, such as 10.20.0.11:7400", text)
	host, portText, err := net.SplitHostPort(text)
	if err != nil {
		return "", malformed
	}
	port, err := strconv.ParseUint(portText, 10, 16)
	if err != nil || port == 0 {
		return "", malformed
	}
	ip, err := netip.ParseAddr(host)
	if err == nil {
		// A zone names an interface of one machine, and means nothing to the others.
		if ip.Zone() != "" || ip.Unmap().IsUnspecified() || ip.IsMulticast() {
			return "", malformed
		}
		return netip.AddrPortFrom(ip.Unmap(), uint16(port)).String(), nil
	}
	host = strings.ToLower(host)
	address := net.JoinHostPort(host, strconv.FormatUint(port, 10))
	if len(address) > maxAddressBytes || !hostName.MatchString(host) {
		return "", malformed
	}
	return address, nil
}

// Merge joins lists of addresses in order, without duplicates.
func Merge(lists ...[]string) []string {
	var merged []string
	for _, address := range slices.Concat(lists...) {
		if address != "" && !slices.Contains(merged, address) {
			merged = append(merged, address)
		}
	}
	return merged
}
