package sigma

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"net/netip"
	"slices"
	"strings"

	"fengsui/analyze/activity"
	"fengsui/analyze/cmdline"
	"fengsui/analyze/process"
	"fengsui/analyze/program"
	"fengsui/analyze/sigma/rule"
	"fengsui/capture/event"
	"fengsui/internal/lazyregexp"
)

const (
	// minScriptLines is the length from which PowerShell code without a file is taken for a script.
	minScriptLines = 4
	// commandDigestBytes is enough to tell commands apart.
	commandDigestBytes = 6
)

// evaluateRoutine decides whether a finding is routine administration, and whether it may be part of a roll-out. The rule
// says in which situations administrators act so, and the event must show nothing odd. a may be nil.
func (f *Finding) evaluateRoutine(a *activity.Activity) {
	if f.Rule.Level == "informational" || f.Rule.Level == "critical" {
		return
	}
	s := situation{event: f.Event, activity: cmp.Or(a, &activity.Activity{})}
	s.origin = cmp.Or(s.activity.Origin, program.Kind(s.event.Text(event.ProcessOrigin)))
	if f.Rule.Routine == 0 && s.origin != program.Management {
		return
	}
	if script := s.activity.Script; script != nil {
		s.text = cmp.Or(script.LoadedText, script.Text)
	}
	if s.hasOddActor() || s.hasOddAddress() {
		return
	}
	isRemote := s.origin == program.RemoteExecution && s.activity.Execution != activity.Loaded
	isDisguised := s.activity.Disguises&(cmdline.Encoded|cmdline.Caret|cmdline.Renamed) != 0
	f.IsRoutine = !isRemote && !isDisguised && s.isAmong(f.Rule.Routine)
	// A worm also runs code from the web on many hosts.
	isLoader := f.Rule.Routine&rule.RoutineFromVendor != 0 && !f.IsRoutine && (isRemote || !s.fetchesOnlyFrom(isInside))
	if s.origin == program.Management || !isLoader {
		f.commandDigest = s.digestCommand()
	}
}

// situation is what is known about the circumstances of a finding.
type situation struct {
	event    *event.Event
	activity *activity.Activity
	origin   program.Kind
	text     string // of the whole command line or script, because a rule reports only its first match in it
}

func (s *situation) isAmong(wanted rule.Routine) bool {
	isPowerShell := s.event.Find(event.PowershellFileScriptBlockText) != nil
	return wanted&rule.RoutineAlways != 0 ||
		wanted&rule.RoutineInPowerShell != 0 && isPowerShell ||
		wanted&rule.RoutineIfLoaded != 0 && s.activity.Execution == activity.Loaded ||
		wanted&rule.RoutineInScript != 0 && s.isInScript() ||
		wanted&rule.RoutineFromVendor != 0 && s.fetchesOnlyFrom(isVendor)
}

func (s *situation) scriptPath() string {
	if s.event.Find(event.PowershellFileScriptBlockText) == nil {
		return ""
	}
	return s.event.TextOf("winlog.event_data.Path")
}

func (s *situation) isInScript() bool {
	// On Windows, much malware comes as a package for the installer.
	isPackage := s.origin == program.Installer && strings.HasPrefix(s.activity.ProgramPath, "/")
	block := strings.TrimSpace(s.event.Text(event.PowershellFileScriptBlockText))
	return isPackage || s.origin == program.Management || s.event.Text(event.ProcessRunBy) == process.RunByScript ||
		s.scriptPath() != "" || strings.Count(block, "\n")+1 >= minScriptLines
}

var (
	// serviceSID matches the accounts of Windows's services and of IIS, but not SYSTEM.
	serviceSID  = lazyregexp.New(`^S-1-5-(17|19|20|8[02]-.*)$`)
	serviceName = lazyregexp.New(`(?i)^(IIS APPPOOL|NT SERVICE)\\|\\((NETWORK|LOCAL) SERVICE|IUSR)$`)
)

// hasOddActor reports whether the act comes from a server, a document, a service's account or stray code.
func (s *situation) hasOddActor() bool {
	e := s.event
	switch {
	case s.origin.IsExposed() && s.origin != program.RemoteExecution:
		return true
	case e.Text(event.ProcessRunBy) == process.RunByStrayCode, program.IsStrayScript(s.scriptPath()):
		return true
	case s.activity.ParentFolder != "" && !s.activity.ParentFolder.IsProtected():
		return true
	case e.Find(event.WinlogChannel) == nil:
		return cmp.Or(program.OriginOfAccount(e.Text(event.UserName)), program.OriginOfAccount(e.Text(event.UserID))) != ""
	}
	user := e.TextOf("winlog.event_data.User")
	sid := cmp.Or(e.TextOf("winlog.event_data.SubjectUserSid"), e.TextOf("winlog.user.identifier"))
	return serviceSID.MatchString(sid) || serviceName.MatchString(user) || program.OriginOfAccount(user) != ""
}

var (
	addressPattern = lazyregexp.New(`(?i)\b(https?|ftp)://(?:[^/\s@]*@)?([\w.-]+)(:\d+)?`)
	// fetchPattern matches each word that fetches from the web. If a single address follows, it captures scheme and host.
	fetchPattern = lazyregexp.New(`(?i)\b(?:download(?:string|data|file)|invoke-(?:webrequest|restmethod)|curl|wget|` +
		`start-bitstransfer|xmlhttp|winhttprequest|resolve-dnsname)\b` +
		`(?:(?:[( ]|-[\w-]*|=https|\.[23])*(https?)://([\w.-]+)(?::\d+)?(?:/[^\s|);,]*)?(?: +-[\w-]*)* *(?:[|);]|$))?`)
)

// Anybody can publish below these domains without saying who they are.
var anonymousDomains = strings.Fields(`pastebin.com paste.ee hastebin.com rentry.co termbin.com transfer.sh gofile.io
	catbox.moe discordapp.com bit.ly tinyurl.com is.gd ngrok.io ngrok-free.app trycloudflare.com workers.dev duckdns.org
	ddns.net 3322.org cpolar.cn natappfree.cc onion`)

// Only their vendors can publish installation scripts on these hosts. GitHub and the mirrors of registries are not such.
var vendorHosts = strings.Fields(`chocolatey.org community.chocolatey.org get.scoop.sh boxstarter.org aka.ms dot.net
	astral.sh ohmyposh.dev bun.sh get.docker.com sh.rustup.rs deb.nodesource.com rpm.nodesource.com get.k3s.io get.rke2.io
	get.acme.sh getcomposer.org bootstrap.pypa.io install.python-poetry.org tailscale.com ollama.com download.bt.cn
	resource.fit2cloud.com downloads.mariadb.com get.sdkman.io`)

func isVendor(scheme, host string) bool {
	return scheme == "https" && slices.Contains(vendorHosts, host)
}

func isBelow(host string, domains ...string) bool {
	return slices.ContainsFunc(domains, func(domain string) bool { return strings.HasSuffix("."+host, "."+domain) })
}

// isInside reports whether a host's name or address can belong only to the site or to the government.
func isInside(_, host string) bool {
	if address, err := netip.ParseAddr(host); err == nil {
		return address.IsPrivate() || !address.IsGlobalUnicast()
	}
	_, isNumber := cmdline.ParseNumber(host) // an address may be written as one number
	return !isNumber && (!strings.Contains(host, ".") || isBelow(host, "local", "lan", "internal", "corp", "gov.cn"))
}

// hasOddAddress reports whether the text names a place on the internet that vendors do not use.
func (s *situation) hasOddAddress() bool {
	isRun := s.activity.Call != nil && s.activity.Call.IsOutputRun
	for _, parts := range addressPattern.FindAllStringSubmatch(s.text, -1) {
		scheme, host, port := strings.ToLower(parts[1]), strings.ToLower(parts[2]), parts[3]
		if isInside(scheme, host) {
			continue
		}
		_, isNumber := cmdline.ParseNumber(host[strings.LastIndexByte(host, '.')+1:])
		hasOddPort := port != "" && port != ":80" && port != ":443"
		isRunUnencrypted := isRun && scheme != "https" && strings.Contains(s.activity.Command, parts[0])
		if isNumber || hasOddPort || isRunUnencrypted || isBelow(host, anonymousDomains...) {
			return true
		}
	}
	return false
}

// fetchesOnlyFrom reports whether the text fetches something, and each time from an address that is written out and
// trusted. Beside that, it may save files from anywhere.
func (s *situation) fetchesOnlyFrom(isTrusted func(scheme, host string) bool) bool {
	count := func(text string) (trusted, other int) {
		for _, parts := range fetchPattern.FindAllStringSubmatch(text, -1) {
			if parts[2] != "" && isTrusted(strings.ToLower(parts[1]), strings.ToLower(parts[2])) {
				trusted++
			} else {
				other++
			}
		}
		return trusted, other
	}
	trusted, other := count(s.text)
	if trusted == 0 {
		return false
	}
	saved := map[string]bool{} // a call may be listed both as loaded and as run
	for _, call := range s.activity.Script.Calls {
		isSaved := call.Program == "invoke-webrequest" && !call.IsOutputRun && strings.Contains(call.Text, " -outfile ")
		if _, untrusted := count(call.Text); isSaved && untrusted == 1 && strings.Contains(s.text, call.Text) {
			saved[call.Text] = true
		}
	}
	return other <= len(saved)
}

// digestCommand returns a text that is equal for the same command, script or registry write on any host, or "".
func (s *situation) digestCommand() string {
	text := cmp.Or(s.text, s.activity.Key+s.activity.Value)
	if text == "" {
		return ""
	}
	sum := sha256.Sum256([]byte(text))
	return hex.EncodeToString(sum[:commandDigestBytes])
}
