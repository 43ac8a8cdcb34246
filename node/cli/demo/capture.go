package demo

import (
	"bytes"
	"compress/gzip"
	"context"
	"encoding/binary"
	"errors"
	"net/netip"
	"os"
	"slices"

	"fengsui/capture/packettest"
	"fengsui/capture/source"
	"fengsui/node/cli/demo/day"
)

// dropTakeovers removes the successful attacks from the file at path, a copy of the shipped capture. It keeps only the
// traffic of the web servers other than the government portal, which consists of failed attacks and harmless requests.
// The full capture also shows a web shell on the portal and a hundred infected workstations, whose alerts would hide
// the one intrusion that the demo presents.
func dropTakeovers(ctx context.Context, path string) error {
	webServers := netip.MustParsePrefix("10.106.8.0/24")
	// Package day simulates the county's network. Only an address is needed from it, so the attack rate is 0.
	portal := day.New(county, siteName(county), 0).Portal()
	var kept packettest.Capture
	err := source.PcapFile(path, source.FileOptions{}).Run(ctx, func(f *source.Frame) error {
		ends := ipv4Addresses(f.Data)
		if slices.ContainsFunc(ends, webServers.Contains) && !slices.Contains(ends, portal) {
			kept.Now = f.Time // Add uses Now as the frame's timestamp
			kept.Add(bytes.Clone(f.Data))
		}
		return nil
	})
	if err != nil {
		return err
	}
	var packed bytes.Buffer
	z := gzip.NewWriter(&packed)
	_, err = z.Write(kept.Pcap(binary.LittleEndian, false /* nano */))
	if err := errors.Join(err, z.Close()); err != nil {
		return err
	}
	return os.WriteFile(path, packed.Bytes(), 0o600)
}

// ipv4Addresses returns the source and destination of an Ethernet frame, or nil if it carries no IPv4 packet.
func ipv4Addresses(frame []byte) []netip.Addr {
	const etherTypeAt, sourceAt, destinationAt, etherTypeIPv4 = 12, 26, 30, 0x0800
	if len(frame) < destinationAt+4 || binary.BigEndian.Uint16(frame[etherTypeAt:]) != etherTypeIPv4 {
		return nil
	}
	return []netip.Addr{netip.AddrFrom4([4]byte(frame[sourceAt:])), netip.AddrFrom4([4]byte(frame[destinationAt:]))}
}
