package asset

import (
	"fmt"
	"strconv"
	"strings"
)

// Ports is a list of ports in text form, such as "22,80,8000-8100". The word "common" stands for the ports that
// government networks usually use.
type Ports string

// CommonPorts is the default port list of a scan.
const CommonPorts Ports = "common"

// common is the list that CommonPorts stands for. It leaves out the ports of raw printing and industrial control,
// because a mere connection can disturb such devices.
const common = "21-23,25,53,80,81,88,110,111,135,139,143,389,443,445,465,554,587,636,873,993,995,1080,1099,1433,1521,1883,2049,2181,2375,2379,3000,3128,3306,3389," +
	"5000,5236,5432,5601,5672,5900,5985,6379,6443,7001,7002,8000,8008,8009,8080,8081,8088,8090,8443,8848,8888,9000,9060,9090,9092,9200,9443,10250,11211,15672,27017,54321"

// ranges calls f with each range of the list.
func (p Ports) ranges(f func(from, to int)) error {
	for part := range strings.SplitSeq(strings.ReplaceAll(string(p), string(CommonPorts), common), ",") {
		first, last, isRange := strings.Cut(strings.TrimSpace(part), "-")
		if !isRange {
			last = first
		}
		from, errFrom := strconv.ParseUint(first, 10, 16)
		to, errTo := strconv.ParseUint(last, 10, 16)
		if errFrom != nil || errTo != nil || from == 0 || from > to {
			return fmt.Errorf("%.20q is not a port: use a form such as common,8000-8100,9443", part)
		}
		f(int(from), int(to))
	}
	return nil
}

// List returns each port once, in order.
func (p Ports) List() (list []uint16, err error) {
	var listed [1 << 16]bool
	if err := p.ranges(func(from, to int) {
		for port := from; port <= to; port++ {
			listed[port] = true
		}
	}); err != nil {
		return nil, err
	}
	for port, isListed := range &listed {
		if isListed {
			list = append(list, uint16(port))
		}
	}
	return list, nil
}

// Has reports whether a port is in the list. It returns false for a malformed list.
func (p Ports) Has(port uint16) (has bool) {
	if p == "" {
		return false
	}
	err := p.ranges(func(from, to int) {
		if from <= int(port) && int(port) <= to {
			has = true
		}
	})
	return err == nil && has
}

// with returns the union of p and added. If the text of the union would be too long, it drops p and returns added
// alone.
func (p Ports) with(added Ports) Ports {
	switch {
	case strings.Contains(","+string(p)+",", ","+string(added)+","):
		return p
	case p == "" || len(p)+len(added) > 2*textMax:
		return added
	}
	return p + "," + added
}
