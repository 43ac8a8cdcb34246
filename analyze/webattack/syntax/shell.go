package syntax

import "strings"

var (
	formChained      = Form{"a shell command behind a separator", "分隔符之后的系统命令"}
	formSubstitution = Form{"a shell command substitution", "命令替换"}
	formWholeCommand = Form{"a whole shell command", "完整的系统命令"}
	formShellshock   = Form{"a Bash function definition followed by a command (Shellshock)", "Bash 函数定义后跟命令（破壳漏洞）"}
)

// program says what makes the name of a program a command, and not a word.
type program uint8

const (
	alone    program = 1 << iota // it needs no argument
	telling                      // it is no word of any language
	onFiles                      // a file's name is argument enough
	onHosts                      // and so is a host's
	onNumber                     //
	onWords                      // and anything
	known                        // it needs an option, a path or a URL
)

var programs = func() map[string]program {
	all := map[string]program{}
	for kind, names := range map[program]string{
		alone | telling: "whoami ifconfig ipconfig netstat systeminfo tasklist uname printenv",
		alone:           "id ls pwd dir hostname ps env sh bash reboot calc who",
		onFiles:         "cat tac nl head tail more less type rm touch cp mv chmod sh bash python python3 python2 perl php ruby del base64 xxd od strings ls base32 zcat gunzip",
		onHosts:         "ping curl wget nslookup dig host nc ncat netcat telnet tftp ftp ssh socat traceroute tracert",
		onNumber:        "sleep timeout chmod expr",
		onWords:         "echo printf",
		known: "cmd powershell pwsh certutil bitsadmin mshta regsvr32 rundll32 wmic cscript wscript reg schtasks net net1 sc taskkill zsh dash ksh csh busybox " +
			"awk sed grep find xargs tar dd kill killall pkill mkfifo mknod mkdir chown crontab useradd passwd sudo su nohup openssl node lua java cd ip " +
			"iptables systemctl tee which eval exec set rev sort scp shutdown start df " +
			"time strace flock gcc gdb regedit iwr iex irm invoke-webrequest invoke-expression invoke-restmethod get-content start-process start-sleep",
	} {
		for name := range strings.FieldsSeq(names) {
			all[name] |= kind
		}
	}
	return all
}()

var (
	commandNames = words("cmd command exec execute shell cmdline commandline syscmd")
	// hostileArguments make a command an attack wherever it stands.
	hostileArguments = []string{
		"/etc/passwd", "/etc/shadow", "/dev/tcp/", "/dev/udp/", "|sh", "| sh", "|bash", "| bash", "-e /bin/", "-e cmd", "-urlcache", " -enc ", " -encodedcommand ",
		"downloadstring", "win.ini", " /add", "whoami", "${ifs}", "$ifs",
	}
)

func takesCommand(name string) bool {
	return len(name) >= 3 && oneOf(name[0]|0x20, "ces") && named(name, commandNames)
}

// call is a command as a shell reads it.
type call struct {
	kind      program
	disguised bool   // written with quotes, variables or wildcards that a shell removes, or by its whole path
	argued    bool   // it has arguments that only a command has
	rest      string // what follows the name
	name      string // as it was written
}

func (c *Checker) command() Hit {
	s := c.low
	if c.Marks&Brace != 0 && strings.HasPrefix(s, "() {") && strings.Contains(s, "}") {
		return Hit{Form: formShellshock}
	}
	if i := strings.Index(s, "<!--#exec"); i >= 0 && strings.Contains(window(s, i, 24), "=") {
		return Hit{Form: formWholeCommand, At: i}
	}
	// The last are options that make git, ssh and tar run a command.
	if startsAny(s, "$shell -c", "${shell} -c", "$0 -c", "--upload-pack=", "-oproxycommand=", "--checkpoint-action=exec", "--open-files-in-pager=", "ext::sh ") {
		return Hit{Form: formWholeCommand, Doubtful: named(c.Name, freeText)}
	}
	if c.Place != Path {
		if k := readCall(s); k.kind != 0 {
			if h, decided := c.wholeCommand(k); decided {
				return h
			}
		}
	}
	if c.Marks&(Separator|Paren) == 0 {
		return Hit{}
	}
	return c.findChainedCommand()
}

// findChainedCommand looks for a command after a shell separator or inside a substitution. A sure hit wins over a
// doubtful one.
func (c *Checker) findChainedCommand() Hit {
	s := c.low
	var doubtful Hit
	for i := 0; i < len(s); i++ {
		from := i
		switch b := s[i]; {
		case (b == '$' || b == '<') && at(s, i+1) == '(', (b == '|' || b == '&') && at(s, i+1) == b:
			i++
		case b == ';' && endsEntity(s, i):
			continue
		case b == ';' || b == '|' || b == '&' || b == '`':
		case b != '\n' || i > 64 || strings.Contains(s[:i], " "):
			continue
		}
		if s[i] == ';' && c.Place != Cookie && spliced(window(s, i+1, 32)) && strings.Contains(window(s, max(0, i-32), min(i, 32)), "=") {
			return Hit{Form: formChained, At: from}
		}
		k := readCall(window(s, i+1, 256))
		if k.kind == 0 {
			if k.name != "" && gap(k.rest) > 0 && hasAny(window(k.rest, 0, 32), " /etc/passwd", " /etc/shadow", "}/etc/", " /bin/sh", " /bin/bash") { // any program will do
				return Hit{Form: formChained, At: from}
			}
			continue
		}
		if h := c.chained(k, from, s[from:i+1]); h.found() && !h.Doubtful {
			return h
		} else if h.found() {
			doubtful = h
		}
	}
	return doubtful
}

// spliced tells whether a command is put together from variables: a=who;b=ami;$a$b
func spliced(s string) bool {
	end := skip(s, 1, letter)
	return at(s, 0) == '$' && end > 1 && at(s, end) == '$' && letter(at(s, end+1))
}

func endsEntity(s string, semicolon int) bool {
	lead := s[max(0, semicolon-7):semicolon]
	i := strings.LastIndexByte(lead, '&')
	return i >= 0 && allOf(strings.TrimPrefix(lead[i+1:], "#"), wordByte)
}

// wholeCommand judges a value that is a command line from its start. Tools for operators send those, and people search for them.
func (c *Checker) wholeCommand(k call) (h Hit, decided bool) {
	h = Hit{Form: formWholeCommand, Doubtful: named(c.Name, freeText)}
	bare := strings.TrimSpace(k.rest) == ""
	switch {
	case takesCommand(c.Name) && (k.argued || bare && (k.kind&telling != 0 || k.disguised || k.name == "id")):
	case k.argued && indexAny(c.low, hostileArguments) >= 0:
	case k.argued && (k.disguised && !strings.HasPrefix(k.name, "/") || strings.HasPrefix(k.rest, " /c ") || k.interprets()):
	default:
		return Hit{}, k.argued && named(c.Name, freeText)
	}
	return h, true
}

// interprets tells whether a command hands script to an interpreter, or is PowerShell's way to fetch some.
func (k *call) interprets() bool {
	name := k.name[strings.LastIndexByte(k.name, '/')+1:]
	return startsAny(name, "iex", "invoke-") || (strings.HasSuffix(name, "sh") || startsAny(name, "python", "perl", "php", "ruby")) && startsAny(k.rest, " -c ", " -i", " -e ", " -r ")
}

// chained judges a command behind the separator at from.
func (c *Checker) chained(k call, from int, separator string) Hit {
	h, lead := Hit{Form: formChained, At: from}, c.low[:from]
	rest := strings.TrimLeft(k.rest, " ")
	ends := strings.Trim(rest, " ;|&#'\"\r\n\x00/") == "" || rest[0] == '#' && len(rest) < 16
	if separator == "`" || separator[len(separator)-1] == '(' {
		closer := ")"
		if separator == "`" {
			closer = separator
		}
		// SQL quotes names in the same way: `id`.
		if h.Form = formSubstitution; !strings.Contains(k.rest, closer) || separator == "`" && !k.argued && hasAny(c.low, "`,", "`=", "` =", "`.", ".`", "select ", " by ") {
			return Hit{}
		}
		ends = strings.HasPrefix(rest, closer)
		if ends && (k.kind&alone != 0 || k.disguised) || separator == "$(" && letter(at(k.name, 0)) && gap(k.rest) > 0 && oneOf(at(rest, 0), `'"`) {
			return h
		}
	}
	switch {
	case k.argued:
		if k.name == "sleep" {
			h.Delay = seconds(rest[:skip(rest, 0, digit)])
		}
	case k.kind&telling != 0 && (ends || separator != "|" && oneOf(rest[0], ";|&>")), k.disguised && k.kind&alone != 0 && ends:
	case k.kind&alone != 0 && (ends || separator != "|" && separator != "\n" && len(rest) > 1 && oneOf(rest[0], ";|&") && readCall(strings.TrimLeft(rest, ";|&")).kind != 0):
		// Lists of fields look the same: name|id.
		last := lead[strings.LastIndexAny(lead, ";|&,=")+1:]
		listed := allOf(last, func(c byte) bool { return letter(c) || c == '_' }) && len(separator) == 1 && at(c.low, from+1) != ' ' && k.name != "ls"
		h.Doubtful = listed || strings.Count(lead, separator) > 1 || separator == "&" && strings.Contains(lead, "=") || c.Place == Header && k.name == "id" && strings.Contains(lead, " ")
	case k.kind&onWords != 0 && len(rest) < len(k.rest) && len(lead) < 40 && !strings.Contains(strings.TrimSpace(lead), " ") && separator != "\n" && echoed(rest):
	default:
		return Hit{}
	}
	return h
}

// echoed tells whether the argument of echo is one word, as the marker of a scanner is.
func echoed(argument string) bool {
	n := skip(argument, 0, wordByte)
	rest := strings.TrimLeft(argument[n:], " ")
	return n >= 3 && (rest == "" || oneOf(rest[0], ";|&#>$`)"))
}

// gap returns the length of what a shell takes for white space at the start of s.
func gap(s string) int {
	for i := 0; ; {
		switch rest := s[i:]; {
		case rest == "":
			return i
		case rest[0] == ' ' || rest[0] == '\t':
			i++
		case rest[0] != '$':
			return i
		case strings.HasPrefix(rest, "${ifs"):
			i += max(5, strings.IndexByte(window(rest, 0, 12), '}')+1)
		case strings.HasPrefix(rest, "$ifs"):
			i += 4
		case i > 0 && digit(at(rest, 1)) && s[i-1] != ' ':
			i += 2
		default:
			return i
		}
	}
}

// readCall reads the name of a program at the start of s, without what a shell removes from it.
func readCall(s string) (k call) {
	i := gap(s)
	braces := at(s, i) == '{'
	if braces || at(s, i) == '(' {
		i += 1 + gap(s[i+1:])
	}
	var name [48]byte
	begin, n := i, 0
scan:
	for ; i < len(s); i++ {
		switch b := s[i]; {
		case oneOf(b, `'"\^`):
			k.disguised = k.disguised || n > 0 && letter(at(s, skip(s, i, func(c byte) bool { return oneOf(c, `'"\^`) })))
		case b == '$' && isPositionalParameter(s, i):
			i, k.disguised = i+1, true
		case b == '$' && gap(s[i:]) == 0 && oneOf(at(s, i+1), "{(") && strings.ContainsAny(window(s, i, 8), "})"):
			i, k.disguised = i+strings.IndexAny(s[i:], "})"), true
		case blank(b) || oneOf(b, "$<>;|&)`#") || b == ',' && braces:
			break scan
		case n == len(name) || !wordByte(b) && !oneOf(b, "/.?*:[]-"):
			return call{}
		default:
			name[n] = b
			n++
		}
	}
	k.name, k.rest = s[begin:i], s[i:]
	base := name[:n]
	if whole := view(base); n > 0 && name[0] == '/' {
		cut := strings.LastIndexByte(whole, '/')
		if cut > 1 && strings.ContainsAny(whole[:cut], "?*") && allOf(whole, func(c byte) bool { return letter(c) || oneOf(c, "/?*") }) && at(k.rest, gap(k.rest)) == '/' {
			k.kind = known
		} else if !strings.HasSuffix(whole[:cut], "bin") {
			return call{}
		}
		base, k.disguised = base[cut+1:], true
	} else if cut := strings.Index(whole, "system32"); cut >= 0 {
		base, k.disguised = base[cut+8:], true
	}
	if k.kind |= programs[strings.TrimSuffix(strings.TrimPrefix(view(base), "/"), ".exe")]; k.kind != 0 {
		k.argued = k.arguments(braces)
	}
	return k
}

// isPositionalParameter reports whether the dollar sign at i begins $1, $@ or $*, which expand to nothing inside a name.
func isPositionalParameter(s string, i int) bool {
	next := at(s, i+1)
	return gap(s[i:]) == 0 && (oneOf(next, "@*") || digit(next))
}

// arguments tells whether the first argument is one that a command has and a sentence has not.
func (k *call) arguments(braces bool) bool {
	n := gap(k.rest)
	if braces && at(k.rest, 0) == ',' {
		n = 1
	}
	a := k.rest[n:]
	if oneOf(at(a, 0), "<>") {
		if strings.HasPrefix(a, "<<<") {
			return true
		}
		a = strings.TrimLeft(a, "<>& ")
		return at(a, 0) == '/' && strings.Count(window(a, 0, 12), "/") > 1
	}
	if n == 0 || a == "" {
		return false
	}
	if strings.Contains(k.rest[:n], "$") || k.disguised && k.name[0] == '/' && letter(a[0]) && programs[a[:skip(a, 0, letter)]] != 0 {
		k.disguised = true
		return true
	}
	quoted := oneOf(a[0], `'"`)
	a = strings.TrimLeft(a, `'"`)
	end := skip(a, 0, func(c byte) bool { return !blank(c) && !oneOf(c, ";|&`)'\"}#>") })
	word, after := a[:end], strings.TrimLeft(a[end:], " ")
	last := after == "" || !letter(after[0]) && after[0] < 0x80
	if k.kind&onHosts != 0 {
		word, _, _ = strings.Cut(word, "/")
	}
	dot := strings.LastIndexByte(word, '.')
	dotted := dot >= 0 && len(word)-dot > 2 && len(word)-dot < 9 && allOf(word[dot+1:], letter)
	switch {
	case at(a, 0) == '-':
		return letter(at(a, 1)) || digit(at(a, 1)) && k.kind&onFiles != 0 || at(a, 1) == '-' && letter(at(a, 2))
	case at(a, 0) == '/':
		return end > 1 || after == ""
	case startsAny(a, "./", "../", "~/", "$(", "`", `c:\`, "c:/", `\\`, `..\`, "%temp%", "%windir%", "%systemroot%", "http://", "https://", "ftp://"):
		return k.kind != onWords || a[0] != 'h'
	case programs[word]&telling != 0 && last, programs[word] != 0 && (k.name == "busybox" || k.name == "sudo" || k.name == "nohup"), k.name == "iex" && at(a, 0) == '(':
		return true
	case k.kind&onHosts != 0:
		return dotted && last || strings.Count(word, ".") == 3 && digit(word[0]) || word == "localhost" || strings.Contains(word, "$(") || dot > 0 && at(a, end) == '`'
	case k.kind&onNumber != 0 && allOf(word, digit):
		return last
	case k.kind&onWords != 0:
		return hasAny(window(a, 0, 200), ">/", "> /") || hasAny(window(a, 0, 200), ">", "|base64", "| base64", "|sh", "|md5sum", "$((") && (quoted || last) || a != "" && a[0] == '$' && letter(at(a, 1))
	case strings.HasPrefix(k.name, "net"):
		return last && (word == "user" || word == "localgroup" || word == "view") || strings.Contains(after, "/add")
	case k.name == "ps" || k.name == "ip" || k.name == "reg" || k.name == "wmic":
		return word == "aux" || word == "addr" && last || word == "query" && strings.HasPrefix(after, "hk") || k.name == "wmic"
	case strings.HasPrefix(k.name, "powershell"):
		return word == "iex" || strings.Contains(word, "-") || strings.Contains(word, "(")
	}
	return k.kind&onFiles != 0 && dotted && last
}
