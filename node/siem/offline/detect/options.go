package detect

import (
	"errors"
	"flag"
	"fmt"
	"io"
	"maps"
	"strings"
	"time"

	"fengsui/analyze/document/uservalue"
	"fengsui/capture/eve"
	"fengsui/capture/pipeline"
)

// settings holds the parsed command line. The method flags maps each flag to its field, and the command's help text
// (see usageFor) describes the flags.
type settings struct {
	rules   []string
	pcaps   []string
	iface   string
	filter  string
	workers int
	// unordered lets workers skip synchronizing on per-host thresholds. That is faster, but the alerts may vary between
	// runs.
	unordered bool
	json      bool
	// listRefused lists every rule that failed to load, instead of a summary.
	listRefused       bool
	homeNet           string
	externalNet       string
	vars              map[string]string
	validateChecksums bool
	midstream         bool // follow TCP sessions whose start is missing
	asyncOneSide      bool // follow TCP sessions of which one direction is missing
	// repairs selects the capture faults to compensate for.
	repairs        pipeline.Repairs
	builtin        bool
	thresholdFile  string
	categoriesFile string
	reputation     []string
	indicators     []string
	yara           []string
	stateDir       string          // where the rules' data sets are kept between runs
	digests        map[string]bool // the kinds of file digest that the rules need
	eve            string          // the file for events in Suricata's EVE JSON format; "-" is standard output
	eveTypes       eve.Types
	evePayload     bool
	evePacket      bool
	evidenceDir    string // receives a capture of each alert's flow
	extractDir     string // receives the files that were transferred in the traffic
	ringBytes      int    // of each worker's capture ring; 0: by the machine's memory
	statsInterval  time.Duration
	topRules       int // how many rules the summary lists
}

// workersMax exceeds the useful number of workers on any supported machine.
const workersMax = 256

// rawFlags holds the flags that need further parsing after package flag.
type rawFlags struct {
	rules, pcaps, reputation List
	indicators, yara         List
	varsFile, types          string
	statsSeconds             int
}

func (s *settings) flags(raw *rawFlags) *flag.FlagSet {
	set := flag.NewFlagSet("detect", flag.ContinueOnError)
	set.SetOutput(io.Discard)
	set.Usage = func() {}
	set.Var(&raw.rules, "rules", "")
	set.Var(&raw.pcaps, "pcap", "")
	set.StringVar(&s.iface, "interface", "", "")
	set.StringVar(&s.filter, "filter", "", "")
	set.Var((*ringSize)(&s.ringBytes), "ring", "")
	set.IntVar(&s.workers, "workers", 1, "")
	set.BoolVar(&s.unordered, "unordered", false, "")
	set.BoolVar(&s.json, "json", false, "")
	set.BoolVar(&s.listRefused, "refused", false, "")
	set.BoolVar(&s.builtin, "builtin", false, "")
	set.StringVar(&s.homeNet, "home-net", "", "")
	set.StringVar(&s.externalNet, "external-net", "", "")
	set.Var(Pairs(s.vars), "var", "")
	set.StringVar(&raw.varsFile, "vars", "", "")
	set.BoolVar(&s.validateChecksums, "checksum-validation", true, "")
	set.BoolVar(&s.midstream, "midstream", false, "")
	set.BoolVar(&s.asyncOneSide, "async-oneside", false, "")
	set.Var(repairFlag{&s.repairs}, "repair", "")
	set.StringVar(&s.thresholdFile, "threshold-file", "", "")
	set.StringVar(&s.categoriesFile, "reputation-categories", "", "")
	set.Var(&raw.reputation, "reputation", "")
	set.Var(&raw.indicators, "indicators", "")
	set.Var(&raw.yara, "yara", "")
	set.StringVar(&s.stateDir, "state-dir", "", "")
	set.StringVar(&s.eve, "eve", "", "")
	set.StringVar(&raw.types, "eve-types", "all", "")
	set.BoolVar(&s.evePayload, "eve-payload", false, "")
	set.BoolVar(&s.evePacket, "eve-packet", false, "")
	set.StringVar(&s.evidenceDir, "evidence", "", "")
	set.StringVar(&s.extractDir, "extract", "", "")
	set.IntVar(&raw.statsSeconds, "stats", 0, "")
	set.IntVar(&s.topRules, "top", 10, "")
	uservalue.SetKind(set, uservalue.Size, "ring")
	uservalue.SetKind(set, uservalue.Seconds, "stats")
	uservalue.SetKind(set, uservalue.RuleNetworks, "home-net", "external-net")
	return set
}

// ringSize is the value of --ring, in bytes.
type ringSize int

func (r *ringSize) String() string { return uservalue.FormatSize(int64(*r)) }

func (r *ringSize) Set(text string) error {
	size, err := uservalue.ParseSize(text)
	if err != nil || size < 1<<20 || size > 2<<30 {
		return errors.New("want a size from 1MiB to 2GiB, such as 128MiB")
	}
	*r = ringSize(size)
	return nil
}

// parse parses the command line. flag.ErrHelp means that help was requested and printed.
func parse(args []string, stdout io.Writer) (*settings, error) {
	s := &settings{vars: Pairs{}}
	var raw rawFlags
	set := s.flags(&raw)
	if err := set.Parse(args); err != nil {
		if errors.Is(err, flag.ErrHelp) {
			_, _ = io.WriteString(stdout, usageFor(stdout)) // there is nowhere to report an error
			return nil, err
		}
		return nil, errors.New(strings.Replace(err.Error(), "flag provided but not defined: ", "unknown flag -", 1))
	}
	s.rules = raw.rules
	s.pcaps = raw.pcaps
	s.reputation = raw.reputation
	s.indicators = raw.indicators
	s.yara = raw.yara
	if s.builtin && s.repairs == (pipeline.Repairs{}) { // as on a node
		s.repairs = pipeline.AllRepairs()
	}
	if s.externalNet == "" {
		s.externalNet = "!$HOME_NET"
		if s.builtin { // as on a node
			s.externalNet = "any"
		}
	}
	// A capture taken on the sending host has both wrong checksums and IP headers whose length is zero. Turning off
	// checksum validation therefore also enables the repair of those headers.
	s.repairs.ZeroLength = s.repairs.ZeroLength || !s.validateChecksums
	s.statsInterval = time.Duration(raw.statsSeconds) * time.Second
	if set.NArg() > 0 {
		return nil, fmt.Errorf("argument %q is not understood; files are given by --rules and --pcap", set.Arg(0))
	}
	var err error
	s.eveTypes, err = eve.ParseTypes(raw.types)
	if err != nil {
		return nil, fmt.Errorf("--eve-types: %w", err)
	}
	if err := s.check(raw.types != "all", raw.statsSeconds); err != nil {
		return nil, err
	}
	if raw.varsFile != "" {
		err = s.mergeVarsFile(raw.varsFile)
		// an explicit --home-net or --external-net overrides the file, so drop the file's value
		set.Visit(func(f *flag.Flag) {
			switch f.Name {
			case "home-net":
				delete(s.vars, "HOME_NET")
			case "external-net":
				delete(s.vars, "EXTERNAL_NET")
			}
		})
	}
	return s, err
}

// check rejects missing, contradictory and out-of-range options.
func (s *settings) check(typesGiven bool, statsSeconds int) error {
	switch {
	case len(s.rules) == 0 && !s.builtin && len(s.indicators) == 0 && len(s.yara) == 0 && s.eve == "" &&
		s.extractDir == "":
		return errors.New("no rules: give --rules FILE or --builtin (or only --eve FILE to write what is seen)")
	case len(s.pcaps) == 0 && s.iface == "":
		return errors.New("no traffic: give --pcap FILE or --interface NAME")
	case len(s.pcaps) > 0 && s.iface != "":
		return errors.New("--pcap and --interface exclude each other: one reads captures, the other listens")
	case s.ringBytes > 0 && s.iface == "":
		return errors.New("--ring applies only to --interface")
	case len(s.reputation) > 0 && s.categoriesFile == "":
		return errors.New("--reputation needs --reputation-categories")
	case s.eve == "" && (typesGiven || s.evePayload || s.evePacket):
		return errors.New("--eve-types, --eve-payload and --eve-packet say what --eve FILE writes: give it too")
	case s.eve == "-" && s.json:
		return errors.New(
			"--json and --eve - both write to standard output: leave out --json, --eve writes the alerts too")
	case s.workers < 1 || s.workers > workersMax:
		return fmt.Errorf("--workers %d: want 1 to %d", s.workers, workersMax)
	case statsSeconds < 0 || statsSeconds > 86400:
		return fmt.Errorf("--stats %d: want seconds, 1 to 86400", statsSeconds)
	case s.topRules < 0:
		return fmt.Errorf("--top %d: want 0 or more", s.topRules)
	}
	return nil
}

// mergeVarsFile merges a file of rule variables with the command line's variables, which take precedence.
func (s *settings) mergeVarsFile(name string) error {
	vars, err := readVars(name)
	if err != nil {
		return &fileError{err}
	}
	maps.Copy(vars, s.vars)
	s.vars = vars
	return nil
}

// fileError marks a failure to read a file. It gives exit code 1, whereas other errors of parse are usage errors and
// give exit code 2.
type fileError struct{ err error }

func (e *fileError) Error() string { return e.err.Error() }
func (e *fileError) Unwrap() error { return e.err }
