package sigma

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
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

// commandDigestBytes is enough to tell commands apart.
const commandDigestBytes = 6

// evaluateRoutine decides whether a finding is routine administration, how it adds up with others, and whether it may be
// part of a roll-out. The rule says in which situations administrators act so, and the event must show nothing odd. a may
// be nil.
func (f *Finding) evaluateRoutine(a *activity.Activity) {
	if f.Rule.Level == "informational" {
		return
	}
	s := newSituation(f.Event, a)
	hasOddActor := s.hasOddActor()
	isLoaded := s.activity.Execution == activity.Loaded
	isManaged := s.source == fromManagement && !hasOddActor
	if !hasOddActor {
		f.source = s.source
	}
	isScriptLog := strings.Contains(s.event.Text(event.WinlogChannel), "PowerShell")
	// Tools and modules offer many branches, of which few are taken. A command line and a dropped script have one purpose.
	hasOnePurpose := !isScriptLog || hasOddActor && !f.Rule.reportsSetting()
	f.isLikelyRun = isLoaded && s.activity.IsConditional && !isManaged && hasOnePurpose
	f.isLeftOutOfSums = isManaged || s.isOnlyOffered() && !f.isLikelyRun
	if f.Rule.Level == "critical" || f.Rule.Routine == 0 && s.origin != program.Management {
		return
	}
	if hasOddActor || s.hasOddAddress() || s.namesStrayCode() {
		return
	}
	isRemote := s.origin == program.RemoteExecution && !isLoaded
	isDisguised := s.activity.Disguises&(cmdline.Encoded|cmdline.Caret|cmdline.Renamed) != 0
	// A module acts on what its caller names, in a branch that is seldom taken. Such a finding still adds up.
	isParameterized := isLoaded && !f.isLikelyRun && f.Rule.Routine&rule.RoutineInScript != 0 && strings.Contains(s.activity.Command, " $")
	f.IsRoutine = !isRemote && !isDisguised && (isParameterized || s.isAmong(f.Rule.Routine))
	// A worm also runs code from the web on many hosts.
	isInside := func(a webAddress) bool { return activity.IsInsideHost(a.host) }
	isLoader := f.Rule.Routine&rule.RoutineFromVendor != 0 && !f.IsRoutine && (isRemote || !s.fetchesOnlyFrom(isInside))
	if s.origin == program.Management || !isLoader {
		f.commandDigest = s.digestCommand()
	}
}

// codeSource says where the code behind a finding comes from. A greater value is harder for an intruder to imitate. The
// length of the code and the pace of its commands say nothing, because he chooses both.
type codeSource uint8

const (
	fromUnknown       codeSource = iota
	fromScript                   // anybody can write one, so it lowers no finding
	fromSignedProgram            // of a known vendor, in a folder that users can write to
	fromSiteScript               // see program.IsSiteScript
	fromManagement               // a management agent or a package manager
)

// situation is what is known about the circumstances of a finding.
type situation struct {
	event    *event.Event
	activity *activity.Activity
	origin   program.Kind
	source   codeSource
	text     string // of the whole command line or script, because a rule reports only its first match in it
}

func newSituation(e *event.Event, a *activity.Activity) situation {
	s := situation{event: e, activity: cmp.Or(a, &activity.Activity{})}
	s.origin = cmp.Or(s.activity.Origin, program.Kind(e.Text(event.ProcessOrigin)))
	s.source = s.findSource()
	if script := s.activity.Script; script != nil {
		s.text = cmp.Or(script.LoadedText, script.Text)
	}
	return s
}

func (s *situation) findSource() codeSource {
	// On Windows, much malware comes as a package for the installer.
	isPackage := s.origin == program.Installer && strings.HasPrefix(s.activity.ProgramPath, "/")
	path := findScriptPath(s.event)
	runBy := s.event.Text(event.ProcessRunBy)
	switch {
	case isPackage, s.origin == program.Management:
		return fromManagement
	case runBy == process.RunBySignedProgram:
		return fromSignedProgram
	case runBy == process.RunByScript, path != "" && !program.IsSiteScript(path):
		return fromScript
	case runBy == process.RunBySiteScript, path != "":
		return fromSiteScript
	}
	return fromUnknown
}

// findScriptPath returns the file of a block of PowerShell code, or "".
func findScriptPath(e *event.Event) string {
	if e.Find(event.PowershellFileScriptBlockText) == nil {
		return ""
	}
	return e.TextOf("winlog.event_data.Path")
}

// isOnlyOffered reports whether the code stands in a function that is not called, or in a branch of the site's script.
func (s *situation) isOnlyOffered() bool {
	return s.activity.Execution == activity.Loaded && (!s.activity.IsConditional || s.source >= fromSiteScript)
}

func (s *situation) isAmong(wanted rule.Routine) bool {
	isPowerShell := s.event.Find(event.PowershellFileScriptBlockText) != nil
	return wanted&rule.RoutineAlways != 0 ||
		wanted&rule.RoutineInPowerShell != 0 && isPowerShell ||
		wanted&(rule.RoutineIfLoaded|rule.RoutineInScript|rule.RoutineSetting) != 0 && s.isOnlyOffered() ||
		wanted&rule.RoutineInScript != 0 && s.source >= fromSiteScript ||
		wanted&rule.RoutineSetting != 0 && s.isOrdinarySetting() ||
		wanted&rule.RoutineFromVendor != 0 && s.fetchesOnlyFrom(s.isTrusted)
}

// isOrdinarySetting reports whether a match of a rule about settings is only a weak signal. That holds for all PowerShell
// code, typed or in a file. The events of the process, the cmdlet or the change itself are rated on their own.
func (s *situation) isOrdinarySetting() bool {
	isPowerShell := s.event.Find(event.PowershellFileScriptBlockText) != nil
	return s.source >= fromSignedProgram || isPowerShell && !oddDownloadPattern.MatchString(s.activity.Command)
}

// oddDownloadPattern matches the download of a script without encryption or into memory, and any download by IP address.
var oddDownloadPattern = lazyregexp.New(`(http|^\(?new-object \S+downloadstring\(https)://[^ ,)]+\.(ps1|vbs|hta|bat|dll|scr|bin)\b|` +
	`https?://\d+\.\d+\.\d+\.\d+[:/]`)

// strayCodePattern matches a program or a script in a folder that everybody can write to. Normalized commands lack ".exe".
var strayCodePattern = lazyregexp.New(`(\\users\\public|env:public|%public%|\\perflogs|\\windows\\tasks)\\([\w\\-]+)` +
	`(\.(exe|dll|scr|ps1|vbs|js|hta|bat|cmd))?([ ,;)"]|$)`)

// namesStrayCode reports whether the act fetches or installs code where no software is installed.
func (s *situation) namesStrayCode() bool {
	for _, parts := range strayCodePattern.FindAllStringSubmatch(s.activity.Command+" "+s.activity.Value, -1) {
		folder, _, _ := strings.Cut(parts[2], `\`)
		if folder != "desktop" && folder != "documents" {
			return true
		}
	}
	return false
}

var (
	// serviceSID matches the accounts of Windows's services and of IIS, but not SYSTEM.
	serviceSID  = lazyregexp.New(`^S-1-5-(17|19|20|8[02]-.*)$`)
	serviceName = lazyregexp.New(`(?i)^(IIS APPPOOL|NT SERVICE)\\|\\((NETWORK|LOCAL) SERVICE|IUSR)$`)
)

// hasOddActor reports whether the act comes from a server, a document, a service's account or stray code.
func (s *situation) hasOddActor() bool {
	e := s.event
	runBy := e.Text(event.ProcessRunBy)
	switch {
	case s.origin.IsExposed() && s.origin != program.RemoteExecution:
		return true
	case runBy == process.RunByStrayCode, program.IsStrayScript(findScriptPath(e)):
		return true
	case s.activity.ParentFolder != "" && !s.activity.ParentFolder.IsProtected() && runBy != process.RunBySignedProgram:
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
	// fetchPattern matches each word that fetches from the web. If a single address follows, it captures scheme, host and path.
	fetchPattern = lazyregexp.New(`(?i)\b(?:download(?:string|data|file)|invoke-(?:webrequest|restmethod)|curl|wget|` +
		`start-bitstransfer|xmlhttp|winhttprequest|resolve-dnsname)\b` +
		`(?:(?:[( ]|-[\w-]*|=https|\.[23])*(https?)://([\w.-]+)(?::\d+)?(/[^\s|);,]*)?(?: +-[\w-]*)* *(?:[|);]|$))?`)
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

// vendorRepository matches a branch or a release in the account of a vendor on GitHub. It matches no commit ID, because
// GitHub also serves the commits of anybody's fork under the vendor's name.
var vendorRepository = lazyregexp.New(`^/(microsoft|azure|powershell|dotnet|aws|docker|helm|kubernetes(-sigs)?|ansible|homebrew|` +
	`nvm-sh|pyenv|ohmyzsh|chocolatey|scoopinstaller)/[\w.-]+/(main|master|devel|head|v?\d+(\.\d+)+)(/\w[\w.-]*)+$`)

var codeHosts = strings.Fields("github.com raw.githubusercontent.com raw.github.com gitee.com gitlab.com")

// webAddress holds the parts of a URL, in lower case.
type webAddress struct{ scheme, host, path string }

// isTrusted reports whether only a vendor can publish at an address, or the site's script has chosen it on a code host.
func (s *situation) isTrusted(a webAddress) bool {
	isVendor := slices.Contains(vendorHosts, a.host) || a.host == "raw.githubusercontent.com" && vendorRepository.MatchString(a.path)
	isChosenBySite := s.source >= fromSiteScript && slices.Contains(codeHosts, a.host)
	return a.scheme == "https" && (isVendor || isChosenBySite)
}

func isBelow(host string, domains ...string) bool {
	return slices.ContainsFunc(domains, func(domain string) bool { return strings.HasSuffix("."+host, "."+domain) })
}

// hasOddAddress reports whether the text names a place on the internet that vendors do not use.
func (s *situation) hasOddAddress() bool {
	isRun := s.activity.Call != nil && s.activity.Call.IsOutputRun
	for _, parts := range addressPattern.FindAllStringSubmatch(s.text, -1) {
		scheme, host, port := strings.ToLower(parts[1]), strings.ToLower(parts[2]), parts[3]
		if activity.IsInsideHost(host) {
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
func (s *situation) fetchesOnlyFrom(isTrusted func(webAddress) bool) bool {
	count := func(text string) (trusted, other int) {
		for _, parts := range fetchPattern.FindAllStringSubmatch(strings.ToLower(text), -1) {
			if parts[2] != "" && isTrusted(webAddress{scheme: parts[1], host: parts[2], path: parts[3]}) {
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
