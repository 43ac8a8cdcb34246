package agentmod

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"strings"
	"time"

	"fengsui/analyze/document/usertext"
	"fengsui/capture/logs/journald"
	"fengsui/capture/logs/tail"
	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
	"fengsui/node/feature/agent"
	"fengsui/node/feature/agent/activity"
	"fengsui/node/feature/agent/integrity"
	"fengsui/node/feature/agent/protocol"
	"fengsui/node/infra/resident"
	"fengsui/node/infra/resources"
	"fengsui/node/infra/telemetry"
	"fengsui/node/module/command"
	"fengsui/node/siem/collector"
	"fengsui/node/siem/enforce"
)

// agentCommand returns the command for an agent that only forwards logs, and authenticates with a token.
func agentCommand() command.Command {
	return command.Command{
		Name: "agent",
		Args: "--node HOST:PORT --site CODE --root FINGERPRINT --token-file FILE --data DIR [--files GLOB,…] [--journal] [--link MBIT] " +
			proxyArgs,
		Summary: "send this host's logs to a node",
		Help: `Follows files and the systemd journal, and sends each line to the node's listen port. Read positions are kept in --data and advance when the node has
the lines on disk. The node needs an input of type agent whose tokens_file names this host; --root is the fingerprint that its node status shows.

The agent uses at most 5 % of the host's memory, and 10 % of the bandwidth in Mbit/s that --link gives: by default that of the slowest network card,
or else 100.

    fengsui agent --node 10.20.6.11:7400 --site 440106 --root 1f8c… --token-file token --data /var/lib/fengsui-agent --files '/var/log/nginx/*.log' --journal`,
		Run: runAgent,
	}
}

func runAgent(ctx context.Context, e command.Env, args []string) error {
	f := command.NewFlags(e)
	log, err := telemetry.NewLogger(e.Stderr, "info", "text")
	if err != nil {
		return err
	}
	cfg := agent.Config{Logger: log}
	f.StringVar(&cfg.Addr, "node", "", "")
	f.StringVar(&cfg.Data, "data", "", "")
	site := f.String("site", "", "")
	root := f.String("root", "", "")
	tokenFile := f.String("token-file", "", "")
	files := f.String("files", "", "")
	journal := f.Bool("journal", false, "")
	linkMbps := f.Int("link", 0, "")
	proxyFlags := declareProxyFlags(f)
	if err := f.ParseArgs(args, 0, 0, ""); err != nil {
		return err
	}
	missingRequiredFlag := cfg.Addr == "" || cfg.Data == "" || *site == "" || *root == "" || *tokenFile == ""
	noInput := *files == "" && !*journal
	if missingRequiredFlag || noInput {
		return command.Usagef("want --node, --site, --root, --token-file, --data, and --files or --journal")
	}
	cfg.Root, err = gmcrypto.ParseFingerprint(*root)
	if err != nil {
		return command.Usagef("--root: %v", err)
	}
	text, err := os.ReadFile(*tokenFile)
	if err != nil {
		return fmt.Errorf("read the agent's token: %w", err)
	}
	cfg.Site = identity.Site(*site)
	cfg.Token = strings.TrimSpace(string(usertext.PlainText(text)))
	cfg.Rate = uploadRate(*linkMbps, os.DirFS("/sys/class/net"))
	cfg.Inputs, err = agentInputs(*files, *journal)
	if err != nil {
		return err
	}
	cfg.Proxy, err = proxyFlags.apply(cfg.Data)
	if err != nil {
		return err
	}
	setMemoryLimit()
	return agent.Run(ctx, cfg)
}

func agentInputs(files string, journal bool) (inputs []collector.Input, err error) {
	if files != "" {
		tailer := tail.New()
		for pattern := range strings.SplitSeq(files, ",") {
			path, err := filepath.Abs(pattern)
			if err != nil {
				return nil, fmt.Errorf("find %s: %w", pattern, err)
			}
			tailer.Paths = append(tailer.Paths, path)
		}
		inputs = append(inputs, collector.Input{Name: "files", Kind: "file", Run: tailer})
	}
	if journal {
		inputs = append(inputs, collector.Input{Name: "journal", Kind: "journald", Run: journald.New()})
	}
	return inputs, nil
}

// setMemoryLimit keeps the agent within its share of the host's memory.
func setMemoryLimit() {
	// Otherwise the first scan would add to the pages that only start-up has touched.
	resident.Shrink()
	if memory := resources.MachineMemory(); memory > 0 {
		debug.SetMemoryLimit(computeRuntimeLimit(memory))
	}
}

// computeRuntimeLimit returns the Go runtime's part of the agent's share. The runtime does not count the resident
// pages of the executable.
func computeRuntimeLimit(hostMemory uint64) int64 {
	const executableBytes = 24 << 20
	// Below this limit the garbage collector would run all the time.
	const minRuntimeBytes = 24 << 20
	share := int64(hostMemory / 100 * resources.MaxMemoryPercent)
	return max(share-executableBytes, min(share, minRuntimeBytes))
}

// defaultDataDir is where an enrolled agent keeps its key and its unsent data.
const defaultDataDir = "/var/lib/fengsui-agent"

// agentCommands returns the commands for an enrolled agent, which has its own key and also monitors its host.
func agentCommands() []command.Command {
	return []command.Command{
		{
			Name:    "agent enrol",
			Args:    "TOKEN-FILE [--name NAME] [--node HOST:PORT,…] [--data DIR] " + proxyArgs,
			Summary: "enrol this host at a site",
			Help: `Creates the host's key and presents the token from fengsui host invite; - is standard input. The name is the host name unless --name is given.
--node replaces the addresses in the token.

Where UDP does not get through, the agent uses TCP. --proxy http://HOST:PORT adds an HTTP proxy, and --proxy-credentials names a file with
USER:PASSWORD for it. Both are remembered; "agent run --proxy" changes them, and --proxy none forgets them.

    fengsui agent enrol token`,
			Run: enrolAgent,
		},
		{
			Name: "agent run", Summary: "watch this host, and report to its site",
			Args: "[--allow isolate,patch,library,samples] [--patch-signed] [--patch-pins FILE] [--libraries DIR] " +
				"[--watch GLOB,…] [--hear auto|audit|ebpf|off] [--every 1m] [--files GLOB,…] [--journal] [--link MBIT] [--system DIR] [--data DIR] " +
				proxyArgs,
			Help: `Reports packages, programs, weak configuration, changed files, processes, connections and the named logs. The site can change on this host only what
--allow names:

    isolate   isolate it from the network for a time; "agent release" ends that
    patch     upgrade installed packages, whose scripts run as root
    library   put signature files into --libraries
    samples   collect programs that appear among the watched files

A patch needs its vendor's signature: for rpm with an imported key, for dpkg through apt's package lists. --patch-pins
installs instead the files whose SHA-256 is in FILE, as sha256sum prints it. With --patch-signed too, either is enough.

--watch adds to the files that are watched by default. --system is the root of the host's files, if not /.

    fengsui agent run --allow isolate,library --libraries /var/lib/clamav --watch /var/www --journal`,
			Run: runEnrolledAgent,
		},
		{
			Name: "agent release", Args: "[--data DIR]", Summary: "end this host's isolation, without any network",
			Help: "It works whether or not the agent runs. The site raises an alert when it is told.\n\n    fengsui agent release",
			Run: func(_ context.Context, e command.Env, args []string) error {
				f := command.NewFlags(e)
				data := f.String("data", defaultDataDir, "")
				if err := f.ParseArgs(args, 0, 0, ""); err != nil {
					return err
				}
				return agent.Release(*data, enforce.Isolator{})
			},
		},
		{
			Name: "agent rules", Summary: "print the audit rules that the agent listens for",
			Help: "On a kernel without eBPF, the agent needs these rules to see processes and connections.\n\n    " +
				"fengsui agent rules > /etc/audit/rules.d/fengsui.rules && augenrules --load",
			Run: func(_ context.Context, e command.Env, args []string) error {
				if err := command.NewFlags(e).ParseArgs(args, 0, 0, ""); err != nil {
					return err
				}
				_, err := fmt.Fprint(e.Stdout, activity.Rules(runtime.GOARCH))
				return err
			},
		},
	}
}

func enrolAgent(ctx context.Context, e command.Env, args []string) error {
	f := command.NewFlags(e)
	hostname, _ := os.Hostname() // the site rejects an invalid name
	name := f.String("name", strings.ToLower(hostname), "")
	data := f.String("data", defaultDataDir, "")
	var nodes command.List
	f.Var(&nodes, "node", "")
	proxyFlags := declareProxyFlags(f)
	if err := f.ParseArgs(args, 1, 1, "the file of a token"); err != nil {
		return err
	}
	text, err := command.ReadText(e, f.Args[0], 16<<10)
	if err != nil {
		return err
	}
	token, err := protocol.ParseToken(string(text))
	if err != nil {
		return err
	}
	if len(nodes) > 0 {
		token.Nodes = nodes
	}
	proxy, err := proxyFlags.apply(*data)
	if err != nil {
		return err
	}
	if err := agent.Enrol(ctx, agent.NewDial(proxy), *data, *name, token); err != nil {
		return err
	}
	e.Printf("%s is a host of %s; next: fengsui agent run\n", *name, token.Site)
	return nil
}

func runEnrolledAgent(ctx context.Context, e command.Env, args []string) (err error) {
	f := command.NewFlags(e)
	opts := agent.Options{
		Watch:    integrity.DefaultPatterns(),
		Version:  e.Version,
		Firewall: enforce.Isolator{},
		// Return unneeded memory to the system after each scan.
		AfterScan: resident.Shrink,
	}
	f.StringVar(&opts.Data, "data", defaultDataDir, "")
	f.StringVar(&opts.RootDir, "system", "/", "")
	f.StringVar(&opts.Libraries, "libraries", "", "")
	f.BoolVar(&opts.Patches.Signed, "patch-signed", false, "")
	f.StringVar(&opts.Patches.Pins, "patch-pins", "", "")
	f.StringVar(&opts.ActivitySource, "hear", activity.Auto, "")
	f.DurationVar(&opts.ScanInterval, "every", time.Minute, "")
	f.Var((*command.List)(&opts.Allow), "allow", "")
	f.Var((*command.List)(&opts.Watch), "watch", "")
	files := f.String("files", "", "")
	journal := f.Bool("journal", false, "")
	linkMbps := f.Int("link", 0, "")
	proxyFlags := declareProxyFlags(f)
	if err := f.ParseArgs(args, 0, 0, ""); err != nil {
		return err
	}
	if err := opts.Check(); err != nil {
		return command.Usagef("%v", err)
	}
	proxy, err := proxyFlags.apply(opts.Data)
	if err != nil {
		return err
	}
	opts.Dial = agent.NewDial(proxy)
	opts.Rate = uploadRate(*linkMbps, os.DirFS("/sys/class/net"))
	opts.Inputs, err = agentInputs(*files, *journal)
	if err != nil {
		return err
	}
	opts.Logger, err = telemetry.NewLogger(e.Stderr, "info", "text")
	if err != nil {
		return err
	}
	setMemoryLimit()
	runtime.GOMAXPROCS(1) // never use more than one of the host's cores
	// Collect garbage more often than by default, to keep the heap small.
	debug.SetGCPercent(30)
	return agent.RunEnrolled(ctx, opts)
}
