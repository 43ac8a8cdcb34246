package detect

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"time"

	"fengsui/capture/budget"
	"fengsui/capture/evidence"
	"fengsui/capture/file"
	"fengsui/capture/pipeline"
	"fengsui/node/infra/terminal/localize"
)

// Summary holds the totals of a run.
type Summary struct {
	Packets, Bytes, Flows, Alerts uint64
	RulesLoaded, RulesRefused     int
	Elapsed                       time.Duration
	Invalid, BadChecksum          uint64
	Truncated                     []string // captures that end inside a packet

	kernelDrops, filtered          uint64
	flowsEvicted, transactionsLost uint64
	searchesCut                    uint64 // pattern searches of rules that were aborted as too slow
	hostStateEvicted               uint64 // per-host threshold counters and flags of rules, evicted for lack of space
	memoryBudget                   budget.Stats
	faults                         []pipeline.Fault
	eveRecords                     uint64 // records written in EVE, Suricata's JSON log format
	eveFile                        string
	topRules                       []ruleCount
	alertingRules                  int
	protocolCounts                 []string
	malformed                      map[string]uint64
	extracted                      *file.StoreStats
	extractDir                     string
	evidence                       *evidence.Stats
	evidenceDir                    string
}

func (s *Summary) addPipelineStats(cfg pipeline.Config, st pipeline.Stats, elapsed time.Duration) {
	s.faults = cfg.Faults(&st)
	s.Packets = st.Packets
	s.Bytes = st.Bytes
	s.Flows = st.Flows.Created
	s.Elapsed = elapsed
	s.Invalid = st.Invalid
	s.BadChecksum = st.BadChecksum
	s.flowsEvicted = st.Flows.Evicted
	s.transactionsLost = st.TxLost
	// InvalidBy counts packet anomalies by name. Shed.Budget tells how often the memory for traffic ran out.
	s.malformed, s.memoryBudget = st.InvalidBy(), st.Shed.Budget
	type count struct {
		name                string
		flows, transactions uint64
	}
	var list []count
	for i, n := range st.FlowsByApp {
		// The first two entries count flows whose protocol is unknown or was not recognized.
		isProtocol := i > 1
		if name := appName(i); n > 0 && isProtocol {
			list = append(list, count{name: name, flows: n, transactions: st.Transactions[i]})
		}
	}
	slices.SortFunc(list, func(a, b count) int {
		return cmp.Or(cmp.Compare(b.flows, a.flows), cmp.Compare(a.name, b.name))
	})
	for _, c := range list {
		if c.transactions > 0 {
			s.protocolCounts = append(s.protocolCounts,
				fmt.Sprintf("%s %d (%d transactions)", c.name, c.flows, c.transactions))
		} else {
			s.protocolCounts = append(s.protocolCounts, fmt.Sprintf("%s %d", c.name, c.flows))
		}
	}
}

// summary returns the totals of the run.
func (j *job) summary() Summary {
	t := j.totals()
	var s Summary
	s.addPipelineStats(j.opts.pipeline(), t.Pipeline, j.elapsed)
	s.Alerts = t.Alerts
	s.RulesLoaded = t.RulesLoaded
	s.RulesRefused = t.RulesRefused
	s.Truncated = j.truncatedCaptures
	s.kernelDrops = t.KernelDrops
	for _, src := range j.sources {
		s.filtered += src.Counters().Filtered
	}
	s.searchesCut, s.hostStateEvicted = j.shared.Cut(), j.shared.Evicted()
	if j.eveOut != nil {
		s.eveRecords = j.eveOut.Lines()
		s.eveFile = j.opts.eve
	}
	s.topRules, s.alertingRules = j.topRules()
	if j.fileStore != nil {
		st := j.fileStore.Stats()
		s.extracted = &st
		s.extractDir = j.opts.extractDir
	}
	if j.evidence != nil {
		st := j.evidence.Stats()
		s.evidence = &st
		s.evidenceDir = j.opts.evidenceDir
	}
	return s
}

// print writes the summary, with the most important totals first.
func (s *Summary) print(w io.Writer) {
	seconds := s.Elapsed.Seconds()
	rate := 0.0
	if seconds > 0 {
		rate = float64(s.Packets) / seconds
	}
	var text strings.Builder
	// Collect the output in text, in the language of w, and write it in one piece at the end.
	out := localize.WithLanguageOf(w, &text)
	localize.Fprintf(out, "packets %d, bytes %d, flows %d, alerts %d, rules %d loaded %d refused, %s, %.0f packets/s\n",
		s.Packets, s.Bytes, s.Flows, s.Alerts, s.RulesLoaded, s.RulesRefused, formatElapsed(s.Elapsed), rate)
	if len(s.topRules) > 0 {
		localize.Fprintf(out, "rules that alerted: %d", s.alertingRules)
		if len(s.topRules) < s.alertingRules {
			localize.Fprintf(out, ", the first %d", len(s.topRules))
		}
		text.WriteString("\n")
		for _, r := range s.topRules {
			localize.Fprintf(out, "%8d  [%s] %s\n", r.alerts, r.id, r.msg)
		}
	}
	if len(s.protocolCounts) > 0 {
		// The entries were formatted in English, so translate the word "transactions" in them.
		english := strings.Join(s.protocolCounts, ", ")
		translated := strings.ReplaceAll(english, " transactions)", localize.T(out, " transactions)"))
		localize.Fprintf(out, "flows by protocol: %s\n", translated)
	}
	if s.eveFile != "" && s.eveFile != "-" {
		localize.Fprintf(out, "%d EVE records in %s\n", s.eveRecords, s.eveFile)
	}
	if s.extracted != nil {
		localize.Fprintf(out,
			"files kept in %s: %d written, %d known already, %d not kept (incomplete, too large, or faster than the disk)\n",
			s.extractDir, s.extracted.Written, s.extracted.Known, s.extracted.Refused)
		if s.extracted.Failed > 0 {
			localize.Fprintf(out, "%d files could not be written to %s: look at its space and rights\n",
				s.extracted.Failed,
				s.extractDir)
		}
	}
	// Evidence is the packets that were saved for alerts. Joined counts the alerts that share another alert's file.
	if s.evidence != nil {
		localize.Fprintf(out,
			"evidence in %s: %d files written, %d alerts share another's file, %d could not be kept (too many at once, or the disk)\n",
			s.evidenceDir, s.evidence.Written, s.evidence.Joined, s.evidence.Refused+s.evidence.Lost+s.evidence.Failed)
	}
	s.printLosses(out)
	_, _ = io.WriteString(w, text.String()) // there is nowhere to report an error
}

// printLosses reports the traffic that was not inspected, and why.
func (s *Summary) printLosses(out io.Writer) {
	for _, name := range s.Truncated {
		localize.Fprintf(out, "%s ends inside a packet: the file is cut off; everything before was read\n", name)
	}
	if s.filtered > 0 {
		localize.Fprintf(out, "%d packets were left out by the filter\n", s.filtered)
	}
	if s.kernelDrops > 0 {
		localize.Fprintf(out,
			"%d packets were dropped by the kernel before they could be read: give more --workers or a narrower --filter\n",
			s.kernelDrops)
	}
	if s.Invalid > 0 {
		localize.Fprintf(out, "%d packets could not be decoded\n", s.Invalid)
	}
	if len(s.malformed) > 0 {
		names := slices.SortedFunc(maps.Keys(s.malformed), func(x, y string) int {
			return cmp.Or(cmp.Compare(s.malformed[y], s.malformed[x]), cmp.Compare(x, y))
		})
		for i, name := range names {
			names[i] = fmt.Sprintf("%s %d", name, s.malformed[name])
		}
		localize.Fprintf(out, "anomalies in packets: %s\n", strings.Join(names, ", "))
	}
	if s.flowsEvicted > 0 {
		localize.Fprintf(out, "%d flows were evicted early because the flow table was full\n", s.flowsEvicted)
	}
	if s.transactionsLost > 0 {
		localize.Fprintf(out,
			"%d transactions were dropped early because their flow had too many open or held too much\n",
			s.transactionsLost)
	}
	if s.searchesCut > 0 {
		localize.Fprintf(out,
			"%d searches of rules were cut short because they would have taken too long; their rules were taken not to match\n",
			s.searchesCut)
	}
	if s.hostStateEvicted > 0 {
		localize.Fprintf(out, "%d counts and bits of hosts were forgotten early because there were too many\n",
			s.hostStateEvicted)
	}
	// Times counts how often flows had to release memory, and Bytes is the total that they released. Most is the memory
	// limit.
	if s.memoryBudget.Times > 0 {
		localize.Fprintf(out, "memory for traffic was full (%d MB): flows gave way %d times, with %d MB in all\n",
			s.memoryBudget.Most>>20, s.memoryBudget.Times, s.memoryBudget.Bytes>>20)
	}
	if s.BadChecksum > 0 {
		localize.Fprintf(out,
			"%d TCP segments with a wrong checksum were not used; if the capture was taken on a host that leaves checksums to its card, "+
				"give --checksum-validation=false\n", s.BadChecksum)
	}
	// Report the defects of the capture, and then the kinds of traffic that could not be opened for inspection.
	writeFaults(out, s.faults)
	writeUnopened(out, s.faults)
}
