package cli

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"golang.org/x/term"
	"golang.org/x/text/width"

	"fengsui/analyze/document/uservalue"
	"fengsui/capture/logs/transports"
	"fengsui/deploy/luks"
	"fengsui/deploy/systemd"
	"fengsui/node/api"
	"fengsui/node/auth/enrol"
	"fengsui/node/auth/user"
	"fengsui/node/config"
	"fengsui/node/feature/remotemgmt/remotemgmtmod"
	"fengsui/node/infra/i18n"
	"fengsui/node/infra/resources"
	"fengsui/node/infra/terminal"
	"fengsui/node/module/command"
	"fengsui/node/siem/collector/collectormod"
)

// trialSite is the site code used when the operator gives none. No division in GB/T 2260 has this code.
const trialSite = "999999"

func setupCommand() command.Command {
	return command.Command{
		Name: "setup",
		Args: "[--site CODE --name NAME | --invite FILE] [--allow asked|none|read|change] " +
			"[--blocking machine|device|none] [--data DIR] [--console IP:PORT] [--interface NAME] " +
			"[--encrypt-disk DEVICE [--encrypt-key FILE]] [--foreground] [--no-service] [--yes] [--json]",
		Summary: "create a site, start it, and print a link to its console",
		Help: `Does what ` + "`node init`, `node run` and `user add --link`" +
			` do. At a terminal it asks for what the flags leave open; with --yes, or without a terminal,
it uses the defaults. A second run changes nothing that exists: it starts a stopped node, and prints a new link while the first is unused.

  --site, --name     the site's GB/T 2260 code and its name. The code cannot be changed later. Default: ` + trialSite +
			`, for a trial
  --invite FILE      join the site that made this token (` +
			"`fengsui site invite`" + `). FILE may be the token itself, or "-" for standard input.
                     It waits for the parent; --timeout gives up after a time.
                     An existing site joins with its data: stop its node first
  --allow ACCESS     what the sites above may do: none, read or change, with --also as in fengsui uplink allow.
                     asked consents to what an invitation from a table asks. Without an answer, a new site with
                     such an invitation allows nothing
  --blocking WAY     machine, device or none, as in fengsui enforce method. A new site adds its device afterwards
  --data DIR         default: /var/lib/fengsui for root, else ~/.local/share/fengsui
  --console IP:PORT  default: all addresses, the first free port from 8443
  --user NAME        of the first account, which is system and security administrator, duty officer and analyst. Default: admin
  --separate-duties  three accounts instead: admin (system), security (security, duty, analyst) and auditor
  --interface NAME   capture it at once; --home NETWORKS sets the home networks
  --encrypt-disk DEVICE  put a new data directory on this empty disk, encrypted with LUKS. Asks you to confirm, and for a passphrase
                     that is needed at each boot; with --encrypt-key FILE, that file opens it instead
  --foreground       run the node in this process. Otherwise root installs and enables a systemd service, if the
                     data directory is the default. It takes over a node that an earlier run left in the background
  --no-service       install and enable nothing: run the node in the background, as happens without systemd
  --lang zh|en       default: English when LANG says so, else Chinese

--node, --listen, --advertise, --enforce, --probe, --builtin and --set KEY=VALUE are those of ` +
			"`fengsui node init`" + `.

    fengsui setup --site 440106 --name 天河区 --interface eth1`,
		Run: runSetup,
	}
}

// setup holds the state of one run of the setup command. An invitation is a token from an existing site, with which
// this node joins that site or creates a site below it. separateDuties asks for three accounts (system administrator,
// security administrator and auditor) instead of one.
type setup struct {
	env          command.Env
	flags        *command.Flags
	configValues map[string]string // configuration values, by key path
	english      bool
	input        *bufio.Reader // the terminal; nil if setup is not interactive

	dataDir, invitationPath, firstUserName, homeNetworks string
	interfaces                                           command.List
	timeout                                              *time.Duration
	foreground, separateDuties, acceptDefaults           bool
	builtinDetection, noService                          bool

	volume  luks.Volume // its Device is empty unless a disk is to be encrypted
	machine systemd.Machine
	unit    string // that is to run the node; "" if it is to run without systemd

	invitationToken    string
	invitationDefaults map[string]string // configuration values implied by the invitation
	consent            consent
	result             setupResult
}

// setupResult is the output for --json.
type setupResult struct {
	Site        string `json:"site"`
	Node        string `json:"node"`
	Data        string `json:"data"`
	RecoveryKey string `json:"recovery_key,omitempty"`
	// how the node was started: "before" (already running), "systemd", "background" or "foreground"
	Started  string         `json:"started"`
	PID      int            `json:"pid"`
	Stop     string         `json:"stop"` // the shell command that stops the node
	Console  string         `json:"console,omitempty"`
	Accounts []setupAccount `json:"accounts,omitempty"`
	Unit     string         `json:"unit,omitempty"` // the systemd unit that runs the node

	Asked    *remotemgmtmod.RemoteAccess `json:"asked,omitempty"` // by an invitation from a table
	Allowed  *remotemgmtmod.RemoteAccess `json:"allowed,omitempty"`
	Blocking string                      `json:"blocking,omitempty"`
}

type setupAccount struct {
	Name  string      `json:"name"`
	Roles []user.Role `json:"roles"`
	Link  string      `json:"link"`
}

func runSetup(ctx context.Context, e command.Env, args []string) error {
	s := &setup{env: e, flags: command.NewFlags(e), configValues: map[string]string{}}
	if err := s.parse(args); err != nil {
		return err
	}
	s.machine = thisMachine()
	if err := s.createVolume(ctx); err != nil {
		return err
	}
	s.unit = s.chooseUnit(os.Geteuid())
	client := api.NewClient(filepath.Join(s.dataDir, api.SocketName))
	defer func() { _ = client.Close() }() // closes only idle connections
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	node, err := s.initAndStart(ctx, client)
	if err == nil {
		err = s.finish(ctx, client)
	}
	// After an error, the JSON result is not printed. Print the recovery key anyway, because it can never be shown
	// again.
	if err != nil && *s.flags.JSON && s.result.RecoveryKey != "" {
		fmt.Fprintf(e.Stderr, "recovery key: %s\n", s.result.RecoveryKey)
	}
	// node is set only if the node runs in this process (--foreground). In that case, wait until it ends, and stop it
	// first if the setup has failed.
	if node == nil {
		return err
	}
	if err != nil {
		cancel()
	}
	return errors.Join(err, node.wait())
}

func (s *setup) parse(args []string) error {
	f := s.flags
	(&command.ConfigFlags{Values: s.configValues}).Declare(f)
	f.Func("console", "sets console.listen", func(v string) error { s.configValues["console.listen"] = v; return nil })
	f.StringVar(&s.dataDir, "data", s.env.Getenv("FENGSUI_DATA"), "data directory")
	f.StringVar(&s.invitationPath, "invite", "", "file with the token")
	s.timeout = f.Duration("timeout", 0, "how long to wait") // 0 sets no limit
	// Declare that, with --foreground, the command keeps printing until it is interrupted.
	f.Stream("foreground")
	f.StringVar(&s.firstUserName, "user", "admin", "name of the first account")
	f.BoolVar(&s.separateDuties, "separate-duties", false, "three accounts")
	f.Var(&s.interfaces, "interface", "to capture")
	f.StringVar(&s.homeNetworks, "home", "", "home networks")
	f.SetKind(uservalue.Networks, "home")
	f.StringVar(&s.volume.Device, "encrypt-disk", "", "an empty disk for the data directory")
	f.StringVar(&s.volume.KeyFile, "encrypt-key", "", "the file that opens that disk")
	f.BoolVar(&s.foreground, "foreground", false, "run the node in this process")
	f.BoolVar(&s.noService, "no-service", false, "install no systemd service")
	f.BoolVar(&s.builtinDetection, "builtin", true, "a new site has built-in detection on")
	f.BoolVar(&s.acceptDefaults, "yes", false, "ask nothing")
	s.consent.declareFlags(f)
	lang := f.String("lang", "", "zh or en")
	// The command takes no positional arguments.
	if err := f.ParseArgs(args, 0, 0, ""); err != nil {
		return err
	}
	if *lang != "" && *lang != "zh" && *lang != "en" {
		return command.Usagef("--lang %s: want zh or en", *lang)
	}
	if err := s.checkConsentFlags(); err != nil {
		return err
	}
	if s.separateDuties && (s.firstUserName == "security" || s.firstUserName == "auditor") {
		return command.Usagef("--user %s: with --separate-duties that is the name of another account", s.firstUserName)
	}
	s.english = strings.HasPrefix(cmp.Or(*lang, s.env.Getenv(config.EnvLanguage), s.env.Getenv("LC_ALL"),
		s.env.Getenv("LC_MESSAGES"), s.env.Getenv("LANG")), "en")
	if mayPrompt := !s.acceptDefaults && !*f.JSON; mayPrompt {
		s.input = s.openTerminal()
	}
	// Unless a data directory is given, root uses the system default, and other users use their XDG data directory. The
	// last resort is ./fengsui-data.
	if s.dataDir == "" && os.Geteuid() == 0 {
		s.dataDir = command.DefaultDataDir
	}
	if home := s.env.Getenv("HOME"); s.dataDir == "" && home != "" {
		s.dataDir = filepath.Join(cmp.Or(s.env.Getenv("XDG_DATA_HOME"), filepath.Join(home, ".local", "share")),
			"fengsui")
	}
	var err error
	s.dataDir, err = filepath.Abs(cmp.Or(s.dataDir, "fengsui-data"))
	if err != nil {
		return fmt.Errorf("find the data directory: %w", err)
	}
	s.invitationToken, s.invitationDefaults, err = readInvite(s.env, s.invitationPath)
	return err
}

// openTerminal returns the reader of the operator's answers, or nil if nobody is at a terminal.
func (s *setup) openTerminal() *bufio.Reader {
	if in, ok := s.env.Stdin.(*os.File); ok && term.IsTerminal(int(in.Fd())) {
		return bufio.NewReader(in)
	}
	if s.invitationPath != "-" || !terminal.IsTerminal(s.env.Stdout) {
		return nil
	}
	// Standard input holds the invitation. The file stays open until the program ends.
	in, err := os.Open("/dev/tty")
	if err != nil {
		return nil
	}
	return bufio.NewReader(in)
}

func (s *setup) localized(zh, en string) string {
	if s.english {
		return en
	}
	return zh
}

// translate returns an English message from the node in the language that setup uses.
func (s *setup) translate(text string) string {
	return s.localized(i18n.Printer{Language: i18n.Chinese}.Message(text), text)
}

// printLine prints a line in setup's language. With --json it prints nothing.
func (s *setup) printLine(zh, en string, args ...any) {
	if !*s.flags.JSON {
		fmt.Fprintln(s.env.Stdout, fmt.Sprintf(s.localized(zh, en), args...))
	}
}

// initAndStart creates the node if it does not exist, and starts it if it is not running. It returns the node if that
// runs in this process, and nil otherwise.
func (s *setup) initAndStart(ctx context.Context, client *api.Client) (*startedNode, error) {
	_, err := os.Stat(filepath.Join(s.dataDir, config.FileName))
	isNewNode := errors.Is(err, fs.ErrNotExist)
	if errors.Is(err, fs.ErrPermission) {
		return nil, fmt.Errorf(
			"%s belongs to another user: run this with sudo, or choose another directory with --data", s.dataDir)
	}
	if st, err := client.Status(ctx); err == nil {
		s.result.Started = "before"
		if err := s.checkRunning(st); err != nil {
			return nil, err
		}
		if err := s.takeConsent(ctx); err != nil {
			return nil, err
		}
		return nil, s.takeOver(ctx, client, st.PID)
	}
	// Root must not run another user's node, because that user could not open the files afterwards.
	if err := s.checkOwner(); err != nil {
		return nil, err
	}
	// A new node needs its settings. An existing one only gets a console, if `node init` created it without one.
	if isNewNode {
		// The joining marker is a file which shows that the node is waiting to join a parent. Remove a stale marker,
		// left by a run that ended before it wrote the configuration.
		_ = os.Remove(filepath.Join(s.dataDir, joiningName))
		if err := s.promptForSettings(ctx); err != nil {
			return nil, err
		}
		if err := s.fillDefaults(); err != nil {
			return nil, err
		}
	} else if err := s.addConsole(); err != nil {
		return nil, err
	}
	if err := s.takeConsent(ctx); err != nil {
		return nil, err
	}
	releasePorts := s.reservePorts()
	err = s.initNode(ctx)
	releasePorts()
	if err != nil {
		return nil, err
	}
	return s.start(ctx, client)
}

// checkRunning refuses flags that conflict with the node that is already running.
func (s *setup) checkRunning(st api.Status) error {
	// UsedToken reports whether the node was enrolled with this same invitation, as when the command is repeated.
	if s.invitationToken != "" && !enrol.UsedToken(s.dataDir, s.invitationToken) {
		advice := "choose another directory with --data"
		if s.invitationDefaults["site"] == st.Site {
			advice = fmt.Sprintf("to join a parent with it, stop the node (process %d) and run this again", st.PID)
		}
		return fmt.Errorf("%s holds %s/%s, which was not made by this invitation: %s", s.dataDir, st.Site, st.Node,
			advice)
	}
	if s.foreground {
		return fmt.Errorf("%s/%s runs already, as process %d: stop it first, or leave out --foreground", st.Site,
			st.Node, st.PID)
	}
	if len(s.configValues) == 0 {
		return nil
	}
	// The configuration exists already, so initConfig only checks that the flags agree with it.
	_, err := initConfig(s.env, s.dataDir, s.configValues, nil)
	return err
}

// promptForSettings asks interactively for the settings that the flags did not give.
func (s *setup) promptForSettings(ctx context.Context) error {
	if s.input == nil || s.invitationToken != "" || s.configValues["site"] != "" {
		return nil
	}
	s.printLine("烽燧初始化。直接回车即采用方括号中的默认值。\n", "Fengsui setup. Enter takes the default in brackets.\n")
	_, err := s.prompt(ctx, "上级站点发来的邀请文件或邀请令牌（独立部署请直接回车）",
		"Invitation file from the parent site, or the token itself (none for a standalone site)",
		"", func(path string) (err error) {
			if path == "-" {
				return errors.New(s.localized("请输入文件路径", "give the path of a file"))
			}
			s.invitationToken, s.invitationDefaults, err = readInvite(s.env, path)
			return err
		})
	if err == nil && s.invitationToken == "" {
		s.configValues["site"], err = s.prompt(ctx, "行政区划代码（6 位，如 440106；以后不能修改）",
			"Division code (6 digits, such as 440106; it cannot be changed later)", trialSite, s.configValidator("site",
				s.localized("应为 6 位数字，如 440106", "want 6 digits, such as 440106")))
	}
	if err == nil && s.invitationToken == "" && s.configValues["name"] == "" {
		s.configValues["name"], err = s.prompt(ctx, "站点名称", "Name of the site", s.defaultName(),
			s.configValidator("name", s.localized("最多 64 个字", "want at most 64 characters")))
	}
	if err == nil && !s.separateDuties {
		var singleOfficer string
		singleOfficer, err = s.prompt(ctx, "是否只有一名安全员（y：一个账号；n：三员分立，三个账号）",
			"Is there one security officer only (y: one account; n: three, with duties separated)",
			"y", func(a string) error {
				if !slices.Contains([]string{"y", "yes", "是", "n", "no", "否"}, strings.ToLower(a)) {
					return errors.New(s.localized("请输入 y 或 n", "answer y or n"))
				}
				return nil
			})
		s.separateDuties = slices.Contains([]string{"n", "no", "否"}, strings.ToLower(singleOfficer))
	}
	s.printLine("", "")
	return err
}

// configValidator returns a function that checks an answer for the configuration key. The function parses a minimal
// configuration that contains the answer, and returns errorText as the error if that fails.
func (s *setup) configValidator(key, errorText string) func(string) error {
	return func(answer string) error {
		values := map[string]string{
			"site":   trialSite,
			"node":   "n1",
			"data":   ".",
			"listen": "127.0.0.1:7400",
			key:      answer,
		}
		text, err := json.Marshal(values)
		if err == nil {
			_, err = config.Parse("answer", s.dataDir, text, transports.All())
		}
		if err != nil {
			return errors.New(errorText)
		}
		return nil
	}
}

// prompt asks for a value until check accepts the answer.
func (s *setup) prompt(ctx context.Context, zh, en, defaultAnswer string, check func(string) error) (string, error) {
	for {
		// Show the default in brackets, unless it is empty.
		label := strings.TrimSuffix(s.localized(zh, en)+" ["+defaultAnswer+"]", " []")
		fmt.Fprintf(s.env.Stdout, "%s: ", label)
		var line string
		read := make(chan error, 1)
		go func() { // a terminal read cannot be interrupted, so cancelling ctx abandons this goroutine
			var err error
			line, err = s.input.ReadString('\n')
			read <- err
		}()
		select {
		case <-ctx.Done():
			return "", ctx.Err()
		case err := <-read:
			if err != nil {
				return "", errors.New("the question was not answered, and nothing was made; --yes takes the defaults")
			}
		}
		answer := cmp.Or(strings.TrimSpace(line), defaultAnswer)
		// A Chinese input method may produce full-width characters. Convert them if the answer is a number, y, n or r.
		if narrow := width.Fold.String(answer); strings.Trim(narrow, "0123456789yYnNrR") == "" {
			answer = narrow
		}
		err := check(answer)
		if err == nil {
			return answer, nil
		}
		fmt.Fprintf(s.env.Stdout, "  %s\n", terminal.Clean(s.translate(err.Error())))
	}
}

func (s *setup) defaultName() string {
	if s.configValues["site"] == trialSite {
		return s.localized("试用站点", "Trial site")
	}
	return s.configValues["site"]
}

// localizeStderr returns a writer whose messages appear in setup's language, although `node init` runs with --json.
func (s *setup) localizeStderr(ctx context.Context) io.Writer {
	if *s.flags.JSON {
		return s.env.Stderr
	}
	// Env.Begin wraps Stderr in a writer that carries the language from Environ.
	return command.Env{
		Stderr:  s.env.Stderr,
		Environ: []string{config.EnvLanguage + "=" + s.localized("zh", "en")},
	}.Begin(ctx, "node init").Stderr
}

// initNode runs `fengsui node init`.
func (s *setup) initNode(ctx context.Context) error {
	var out bytes.Buffer
	joiningMarkerPath := filepath.Join(s.dataDir, joiningName)
	e := command.Env{
		Stdin:      strings.NewReader(s.invitationToken),
		Stdout:     &out,
		Stderr:     io.Discard,
		Environ:    s.env.Environ,
		Transports: s.env.Transports,
	}
	args := []string{
		"--json",
		"--data",
		s.dataDir,
		"--timeout",
		s.timeout.String(),
		"--builtin=" + strconv.FormatBool(s.builtinDetection),
	}
	for _, key := range slices.Sorted(maps.Keys(s.configValues)) {
		args = append(args, "--set", key+"="+s.configValues[key])
	}
	if s.invitationToken != "" {
		if s.parseInvitation().IsFromTable() {
			s.printLine("正在加入。", "Joining.")
		} else {
			s.printLine("正在加入。若邀请需要审批，请上级执行 fengsui site approve %s。",
				"Joining. If the invitation needs approval, the parent runs: fengsui site approve %s",
				s.invitationDefaults["site"])
		}
		args = append(args, "--invite", "-")
		e.Stderr = s.localizeStderr(ctx)
		if err := errors.Join(os.MkdirAll(s.dataDir, 0o700), os.WriteFile(joiningMarkerPath, nil, 0o600)); err != nil {
			return fmt.Errorf("make the data directory: %w", err)
		}
	} else if _, err := os.Stat(joiningMarkerPath); err == nil && !isEnrolled(s.dataDir) {
		// An earlier run began to join a parent. Continuing without the invitation would create a separate site by
		// mistake.
		return fmt.Errorf("%s is waiting to join its parent: run this again with the same --invite", s.dataDir)
	}
	if err := runNodeInit(ctx, e, args); err != nil {
		return err
	}
	if s.invitationToken == "" { // the messages of `node init` were discarded
		cfg := config.Peek(filepath.Join(s.dataDir, config.FileName), config.Overrides{Environ: command.ConfigEnviron(s.env)}, transports.All())
		warnIfProbeDoesNotFit(s.localizeStderr(ctx), cfg, int64(resources.MachineMemory()))
	}
	if err := json.Unmarshal(out.Bytes(), &s.result); err != nil {
		return fmt.Errorf("read the output of node init: %w", err)
	}
	_ = os.Remove(joiningMarkerPath) // the marker is ignored once the node is enrolled
	if key := s.result.RecoveryKey; key != "" {
		s.printLine("已创建站点 %s，数据目录 %s\n", "Made the site %s in %s\n", s.result.Site, s.dataDir)
		s.printLine("恢复密钥：%s\n  用于解密本站点的备份，只显示这一次。请抄写下来，不要保存在这台机器上。\n",
			"Recovery key: %s\n  It opens the site's backups and is shown only now. Write it down and keep it away from this machine.\n",
			key)
	}
	return nil
}

// finish applies the flags to the running node, creates the first accounts, and prints the next steps.
func (s *setup) finish(ctx context.Context, client *api.Client) error {
	st, err := client.Status(ctx)
	if err != nil {
		return err
	}
	r := &s.result
	r.Site = st.Site
	r.Node = st.Node
	r.Data = s.dataDir
	r.PID = st.PID
	r.Console = s.consoleURL(st)
	s.printStarted()
	// The login link is printed even if these fail.
	settingsErr := errors.Join(s.applyConsent(ctx, client), s.keepParentAddresses(ctx, client),
		s.configureCapture(ctx, client))
	if r.Console != "" {
		if err := s.createAccounts(ctx, client, st); err != nil {
			return err
		}
	}
	s.printUpgradeNote()
	s.printEncryptionNote()
	s.printConsoleAccess(st)
	if *s.flags.JSON {
		return errors.Join(command.PrintJSON(s.env.Stdout, r), settingsErr)
	}
	return settingsErr
}

func (s *setup) configureCapture(ctx context.Context, client *api.Client) error {
	var errs []error
	if s.homeNetworks != "" {
		_, err := collectormod.SetHomeNetworks.Call(ctx, client,
			api.BodyOf(collectormod.HomeNetworksRequest{Networks: []string{s.homeNetworks}}))
		errs = append(errs, err)
	}
	for _, name := range s.interfaces {
		settings, err := collectormod.Settings.Call(ctx, client, api.NoInput{})
		capturesInterface := func(c api.CollectorItem) bool { return c.Settings.Text("interface") == name }
		if err == nil && !slices.ContainsFunc(settings.Sources, capturesInterface) {
			request := api.CollectRequest{Settings: config.Values{"interface": name}}
			_, err = collectormod.SourceEndpoints.Add.Call(ctx, client, api.BodyOf(request))
			if err == nil {
				s.printLine("已开始采集网卡 %s。", "Capturing %s.", name)
			}
		}
		errs = append(errs, err)
	}
	return errors.Join(errs...)
}

// createAccounts creates the first accounts of a site, and a login link for each administrator or auditor who has not
// set a password yet.
func (s *setup) createAccounts(ctx context.Context, client *api.Client, st api.Status) error {
	// A sole officer holds the roles of system administrator, security administrator, duty officer and analyst.
	wanted := []api.NewUser{{Name: s.firstUserName, SoleOfficer: true}}
	if s.separateDuties {
		wanted = []api.NewUser{
			{Name: s.firstUserName, Roles: []user.Role{user.RoleSystem}},
			{Name: "security", Roles: []user.Role{user.RoleSecurity, user.RoleDuty, user.RoleAnalyst}},
			{Name: "auditor", Roles: []user.Role{user.RoleAuditor}},
		}
	}
	users, err := client.Users(ctx)
	if err != nil {
		return err
	}
	// Create accounts only in a site of one node, because an additional node may not have received its site's accounts
	// yet.
	if len(users) == 0 && st.Cluster.IsLeader && len(st.Cluster.Nodes) == 1 {
		for _, u := range wanted {
			created, err := client.AddUser(ctx, u)
			if err != nil {
				return err
			}
			users = append(users, created.User)
		}
	}
	for _, u := range users {
		// Only an enabled administrator or auditor who still has the initial password and no second factor gets a link.
		isUnused := u.MustChangePassword && len(u.Factors) == 0
		isEnabled := u.DisabledReason == ""
		if !isUnused || !isEnabled || !slices.ContainsFunc(u.Roles, user.Role.IsAdministrative) {
			continue
		}
		l, err := client.LinkUser(ctx, u.Number)
		if err != nil {
			return err
		}
		s.result.Accounts = append(s.result.Accounts, setupAccount{
			Name:  u.Name,
			Roles: u.Roles,
			Link:  s.result.Console + "/welcome#" + l.Link,
		})
	}
	return nil
}

// printUpgradeNote tells the operator of a new site that it refuses bundles, long before the first one arrives.
func (s *setup) printUpgradeNote() {
	if s.result.RecoveryKey != "" && s.configValues["upgrade.keys"] == "" {
		s.printLine("如需接受升级包，请在 %s 中设置 upgrade.keys；通过软件包升级则不需要。",
			"To accept upgrade bundles, set upgrade.keys in %s. Upgrades by package do not need it.",
			filepath.Join(s.dataDir, config.FileName))
	}
}

func (s *setup) printConsoleAccess(st api.Status) {
	r, dataFlag := &s.result, ""
	if s.dataDir != command.DefaultDataDir {
		dataFlag = " --data " + terminal.QuoteWord(s.dataDir)
	}
	// ConsoleNote is set if the console's address serves the API but no pages.
	if st.ConsoleNote != "" {
		s.printLine("\n警告：本程序编译时未包含控制台，下面的地址打不开页面。请用 make build 重新编译。",
			"\nWarning: this program was built without the console, so the address below opens no page. Build it with make build.")
	}
	switch {
	// A probe is a node that only monitors. It has no console, because its users work at the parent site.
	case r.Console == "" && config.Peek(filepath.Join(s.dataDir, config.FileName), config.Overrides{}, transports.All()).Probe:
		s.printLine("\n本节点是探针，没有控制台。添加采集网卡：fengsui capture add 网卡名%s",
			"\nThis node is a probe and has no console. To capture: fengsui capture add INTERFACE%s", dataFlag)
		return
	case r.Console == "":
		s.printLine("\n本节点没有开启控制台。请先停止节点，再运行一次本命令。", "\nThis node has no console. Stop it, and run this command again.")
		return
	case len(r.Accounts) == 0:
		s.printLine("\n控制台：%s\n  忘记口令时：fengsui user reset 账号%s",
			"\nConsole: %s\n  For a lost password: fengsui user reset NAME%s", r.Console, dataFlag)
		return
	}
	s.printLine("\n请在浏览器中打开下面的链接，设置口令并完成初始设置。链接一小时内有效，只能使用一次。",
		"\nOpen this link in a browser to set a password and finish the setup. It works once, within the hour.")
	for _, a := range r.Accounts {
		s.printLine("\n  账号 %s：\n  %s", "\n  Account %s:\n  %s", terminal.Clean(a.Name), a.Link)
	}
	if strings.HasPrefix(st.Console, "https:") {
		s.printLine("\n浏览器会提示证书不受信任，因为证书由本站点自己签发。导入根证书后不再提示：fengsui site root%s",
			"\nThe browser will warn of the certificate, which this site has made itself. Install its root to end that: fengsui site root%s",
			dataFlag)
	}
}
