// Package sampledata holds the demo's data: a capture recorded from real network stacks (make-sample.sh, traffic.py),
// rules written for it, an indicator list and a block list. All of it is original and fictitious, with documentation
// addresses, reserved names, and attacks on no real target. Nothing here changes at run time.
package sampledata

import _ "embed"

//go:embed county.pcap.gz
var capture []byte

//go:embed demo.rules
var rules []byte

//go:embed demo.sigma.yml
var sigma []byte

//go:embed indicators.txt
var indicators []byte

//go:embed blocklist.txt
var blockList []byte

// Capture is the capture file, gzip-compressed pcap. Callers must not change it.
func Capture() []byte { return capture }

// Rules is the rule set, as Suricata rules. Callers must not change it.
func Rules() []byte { return rules }

// Sigma returns the Sigma rule for logs. Callers must not change it.
func Sigma() []byte { return sigma }

// Indicators is the indicator list. Callers must not change it.
func Indicators() []byte { return indicators }

// BlockList is the block list, one address or prefix a line. Callers must not change it.
func BlockList() []byte { return blockList }
