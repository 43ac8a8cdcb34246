package syntax

import (
	"strings"
	"unicode/utf8"

	"fengsui/internal/strutil"
)

// Each Form describes a detected construct in English and Chinese.
var (
	formChained      = Form{"a shell command behind a separator", "分隔符之后的系统命令"}
	formSubstitution = Form{"a shell command substitution", "命令替换"}
	formWholeCommand = Form{"a whole shell command", "完整的系统命令"}
	formShellshock   = Form{"a Bash function definition followed by a command (Shellshock)", "Bash 函数定义后跟命令（破壳漏洞）"}
)

// programTraits is a bit set of the conditions under which a program's name counts as a command rather than an ordinary
// word.
type programTraits uint8

const (
	needsNoArgument   programTraits = 1 << iota // counts without an argument
	distinctiveName                             // the name is not a word in any language
	takesFile                                   // counts with a file name as its argument
	takesHost                                   // counts with a host name as its argument
	takesNumber                                 // counts with a number as its argument
	takesAnyWord                                // counts with any argument
	needsOptionOrPath                           // counts only with an option, a path or a URL
)

// programs maps the name of each known program to its traits. A name that is in several lists has the traits of all of
// them.
var programs = func() map[string]programTraits {
	all := map[string]programTraits{}
	for kind, names := range map[programTraits]string{
		needsNoArgument | distinctiveName: "whoami ifconfig ipconfig netstat systeminfo tasklist uname printenv",
		needsNoArgument:                   "id ls pwd dir hostname ps env sh bash reboot calc who",
		takesFile: "cat tac nl head tail more less type rm touch cp mv chmod sh bash python python3 python2 perl php " +
			"ruby del base64 xxd od strings ls base32 zcat gunzip",
		takesHost:    "ping curl wget nslookup dig host nc ncat netcat telnet tftp ftp ssh socat traceroute tracert",
		takesNumber:  "sleep timeout chmod expr",
		takesAnyWord: "echo printf",
		needsOptionOrPath: "cmd powershell pwsh certutil bitsadmin mshta regsvr32 rundll32 wmic cscript wscript reg schtasks net net1 sc taskkill zsh dash ksh csh busybox " +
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
	commandParamNames = wordSet("cmd command exec execute shell cmdline commandline syscmd")
	// hostileArguments make a command an attack in any part of a request.
	hostileArguments = []string{
		"/etc/passwd", "/etc/shadow", "/dev/tcp/", "/dev/udp/", "|sh", "| sh",
		"|bash", "| bash", "-e /bin/", "-e cmd", "-urlcache", " -enc ", " -encodedcommand ",
		"downloadstring", "win.ini", " /add", "whoami", "${ifs}", "$ifs",
	}
)

func isCommandParam(name string) bool {
	// The length and the first letter, in lower case, rule out most names before the map lookup.
	return len(name) >= 3 && oneOf(name[0]|0x20, "ces") && isNameIn(name, commandParamNames)
}

var (
	// argumentListNames are the arrays in which container engines and schedulers take a program and its arguments.
	argumentListNames = wordSet("cmd command entrypoint args argv arguments test shell")
	// takeoverArguments give control of the host or of its accounts.
	takeoverArguments = []string{"chroot ", "nsenter ", "crontab", "/cron", "authorized_keys"}
)

// isArgumentByDesign reports whether the value is in a list that exists to hold a command. Nothing is injected there,
// so only a hostile command is an attack.
func (c *Checker) isArgumentByDesign() bool {
	// For an element of a JSON array, c.Name is the name of the array. c.lower is the value in lower case.
	if !c.InArray || !isNameIn(c.Name, argumentListNames) {
		return false
	}
	return indexAny(c.lower, hostileArguments) < 0 && indexAny(c.lower, takeoverArguments) < 0
}

// shellCall is a command as a shell would parse it.
type shellCall struct {
	traits         programTraits
	disguised      bool   // written with quotes, variables or wildcards that a shell removes, or with its full path
	hasCommandArgs bool   // has arguments that only a command would have
	rest           string // the text after the name
	name           string // as written
}

// checkCommand detects shell command injection: a value that is a command, or one that appends a command after a
// separator.
//
// c.lower is the value in lower case, c.Name is the parameter's name, c.Place is the part of the request that the value
// comes from, and c.Marks holds the character classes in the value. A hit is Doubtful if harmless requests look the
// same, and then counts only if the response shows that the attack succeeded. substring(s, i, n) returns up to n bytes
// of s from index i.
func (c *Checker) checkCommand() Hit {
	s := c.lower
	if c.Marks&Brace != 0 && strings.HasPrefix(s, "() {") && strings.Contains(s, "}") {
		return Hit{Form: formShellshock}
	}
	// This is a server-side include that runs a command.
	if i := strings.Index(s, "<!--#exec"); i >= 0 && strings.Contains(substring(s, i, 24), "=") {
		return Hit{Form: formWholeCommand, At: i}
	}
	// The later prefixes are options that make git, ssh and tar run a command.
	if strutil.HasAnyPrefix(s, "$shell -c", "${shell} -c", "$0 -c", "--upload-pack=",
		"-oproxycommand=", "--checkpoint-action=exec", "--open-files-in-pager=", "ext::sh ") {
		return Hit{Form: formWholeCommand, Doubtful: isNameIn(c.Name, freeTextParams)}
	}
	if c.Place != Path {
		// traits is 0 if the program is unknown.
		if call := parseShellCall(s); call.traits != 0 {
			if h, decided := c.checkWholeCommand(call); decided {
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
	s := c.lower
	var doubtful Hit
	for i := 0; i < len(s); i++ {
		separatorAt := i
		switch b := s[i]; {
		// These separators have two bytes: "$(", "<(", "||" and "&&".
		case (b == '$' || b == '<') && byteAt(s, i+1) == '(', (b == '|' || b == '&') && byteAt(s, i+1) == b:
			i++
		case b == ';' && endsEntity(s, i):
			continue // not a separator
		case b == ';' || b == '|' || b == '&' || b == '`':
			// These separators have one byte.
		case b == '\n' && i <= 64 && !strings.Contains(s[:i], " "):
			// A line feed is a separator only early in the value, and only if no space precedes it.
		default:
			continue // not a separator
		}
		// i is now the index of the separator's last byte. A command may be spliced from variables that were assigned
		// just before the separator.
		const nearbyBytes = 32
		if s[i] == ';' && c.Place != Cookie && isSplicedFromVariables(substring(s, i+1, nearbyBytes)) &&
			strings.Contains(s[max(0, i-nearbyBytes):i], "=") {
			return Hit{Form: formChained, At: separatorAt}
		}
		call := parseShellCall(substring(s, i+1, 256))
		if call.traits == 0 {
			// The program is unknown, but these arguments are hostile with any program. "}/etc/" matches a path that
			// follows ${IFS}.
			if call.name != "" && shellSpaceLen(call.rest) > 0 &&
				strutil.ContainsAny(substring(call.rest, 0, 32), " /etc/passwd", " /etc/shadow", "}/etc/", " /bin/sh",
					" /bin/bash") {
				return Hit{Form: formChained, At: separatorAt}
			}
			continue
		}
		h := c.checkChainedCommand(call, separatorAt, s[separatorAt:i+1])
		if h.found() && !h.Doubtful {
			return h
		}
		if h.found() {
			doubtful = h
		}
	}
	return doubtful
}

// isSplicedFromVariables reports whether a command is assembled from variables, as in a=who;b=ami;$a$b.
func isSplicedFromVariables(s string) bool {
	end := skipWhile(s, 1, isLetter)
	return byteAt(s, 0) == '$' && end > 1 && byteAt(s, end) == '$' && isLetter(byteAt(s, end+1))
}

// endsEntity reports whether the semicolon at the given index ends an HTML entity, such as &amp;.
func endsEntity(s string, semicolon int) bool {
	prefix := s[max(0, semicolon-7):semicolon]
	i := strings.LastIndexByte(prefix, '&')
	return i >= 0 && allOf(strings.TrimPrefix(prefix[i+1:], "#"), isWordByte)
}

// checkWholeCommand checks a value that is a command line from its first byte. Operations tools send such values, and
// users search for them. The value therefore counts as an attack only if it is in a command parameter, has hostile
// arguments, is disguised, or runs an interpreter. decided is false if the caller should still look for chained
// commands.
func (c *Checker) checkWholeCommand(call shellCall) (h Hit, decided bool) {
	h = Hit{Form: formWholeCommand, Doubtful: isNameIn(c.Name, freeTextParams)}
	hasNoArgs := strings.TrimSpace(call.rest) == "" // the command has no arguments
	countsAlone := call.traits&distinctiveName != 0 || call.disguised || call.name == "id"
	switch {
	case isCommandParam(c.Name) && (call.hasCommandArgs || (hasNoArgs && countsAlone)):
		return h, true
	case !call.hasCommandArgs:
		return Hit{}, false
	case indexAny(c.lower, hostileArguments) >= 0:
		return h, true
	// The name is disguised, and is not a full path.
	case call.disguised && !strings.HasPrefix(call.name, "/"):
		return h, true
	// The command runs an interpreter. /c is the option with which Windows' cmd runs a command.
	case strings.HasPrefix(call.rest, " /c "), call.runsInterpreter():
		return h, true
	}
	// The command looks harmless. In a free-text parameter, such as a search box, that result is final.
	return Hit{}, isNameIn(c.Name, freeTextParams)
}

// runsInterpreter reports whether a command passes a script to an interpreter, or is a PowerShell command that fetches
// one.
func (s *shellCall) runsInterpreter() bool {
	name := s.name[strings.LastIndexByte(s.name, '/')+1:]
	if strutil.HasAnyPrefix(name, "iex", "invoke-") {
		return true
	}
	isInterpreter := strings.HasSuffix(name, "sh") || strutil.HasAnyPrefix(name, "python", "perl", "php", "ruby")
	return isInterpreter && strutil.HasAnyPrefix(s.rest, " -c ", " -i", " -e ", " -r ")
}

// checkChainedCommand checks a command that follows the separator at index separatorAt. The command counts as an attack
// if it has typical arguments, if it needs none and ends there, or if it echoes a scanner's marker.
func (c *Checker) checkChainedCommand(call shellCall, separatorAt int, separator string) Hit {
	h := Hit{Form: formChained, At: separatorAt}
	args := strings.TrimLeft(call.rest, " ")
	// The command ends here if only separators and quotes follow it, or a short comment.
	commandEnds := strings.Trim(args, " ;|&#'\"\r\n\x00/") == "" || (args[0] == '#' && len(args) < 16)
	// The separator opens a command substitution, which must be closed later in the value.
	if separator == "`" || separator[len(separator)-1] == '(' {
		closer := ")"
		if separator == "`" {
			closer = separator
		}
		h.Form = formSubstitution
		if !strings.Contains(call.rest, closer) {
			return Hit{}
		}
		if separator == "`" && c.resemblesQuotedSQLName(call) {
			return Hit{}
		}
		commandEnds = strings.HasPrefix(args, closer)
		if commandEnds && (call.traits&needsNoArgument != 0 || call.disguised) {
			return h
		}
		// Inside $( ), a quoted argument is enough.
		if separator == "$(" && hasQuotedArgument(call) {
			return h
		}
	}
	switch {
	case call.hasCommandArgs:
		// Delay is how long a server that ran the command would wait.
		if call.name == "sleep" {
			h.Delay = parseSeconds(args[:skipWhile(args, 0, isDigit)])
		}
	// The name is no ordinary word, and the command ends here.
	case call.traits&distinctiveName != 0 && commandEnds:
		return h
	// The name is no ordinary word, and a separator or a redirection follows it. This does not count after a pipe.
	case call.traits&distinctiveName != 0 && separator != "|" && oneOf(args[0], ";|&>"):
		return h
	// The name is disguised, and the command is complete without arguments.
	case call.disguised && call.traits&needsNoArgument != 0 && commandEnds:
		return h
	// The name is also an ordinary word, such as id. It must end the value or be followed by another command.
	case call.traits&needsNoArgument != 0 && (commandEnds || chainsAnotherCommand(separator, args)):
		h.Doubtful = c.resemblesFieldList(call.name, separatorAt, separator)
	case call.traits&takesAnyWord != 0:
		if !echoesScannerMarker(call, c.lower[:separatorAt], separator) {
			return Hit{}
		}
	default:
		return Hit{}
	}
	return h
}

// hasQuotedArgument reports whether a command is a word followed by a quoted argument.
func hasQuotedArgument(call shellCall) bool {
	args := strings.TrimLeft(call.rest, " ")
	return isLetter(byteAt(call.name, 0)) && shellSpaceLen(call.rest) > 0 && oneOf(byteAt(args, 0), `'"`)
}

// resemblesQuotedSQLName reports whether a command in backquotes may instead be a name in SQL, as in `id`.
func (c *Checker) resemblesQuotedSQLName(call shellCall) bool {
	return !call.hasCommandArgs && strutil.ContainsAny(c.lower, "`,", "`=", "` =", "`.", ".`", "select ", " by ")
}

// echoesScannerMarker reports whether a call to echo or printf prints a scanner's marker. prefix is the value before
// the separator, and must be short and without spaces.
func echoesScannerMarker(call shellCall, prefix, separator string) bool {
	args := strings.TrimLeft(call.rest, " ")
	spaceAfterName := len(args) < len(call.rest)
	if !spaceAfterName || len(prefix) >= 40 || strings.Contains(strings.TrimSpace(prefix), " ") {
		return false
	}
	return separator != "\n" && isEchoMarker(args)
}

// chainsAnotherCommand reports whether rest, the text after a command's name, is a separator followed by a known
// program. This does not count if the command itself follows a pipe or a line feed.
func chainsAnotherCommand(separator, rest string) bool {
	if separator == "|" || separator == "\n" || len(rest) < 2 || !oneOf(rest[0], ";|&") {
		return false
	}
	return parseShellCall(strings.TrimLeft(rest, ";|&")).traits != 0
}

// resemblesFieldList reports whether a program's name, which follows the separator at index separatorAt, may instead be
// an item of a harmless list, as in name|id.
func (c *Checker) resemblesFieldList(name string, separatorAt int, separator string) bool {
	prefix := c.lower[:separatorAt]
	previousField := prefix[strings.LastIndexAny(prefix, ";|&,=")+1:]
	followsFieldName := allOf(previousField, func(b byte) bool { return isLetter(b) || b == '_' })
	switch {
	// The name directly follows a word and a one-byte separator. "ls" is not accepted as a field name here.
	case followsFieldName && len(separator) == 1 && byteAt(c.lower, separatorAt+1) != ' ' && name != "ls":
		return true
	// Several items precede the name.
	case strings.Count(prefix, separator) > 1:
		return true
	// The value is a query string.
	case separator == "&" && strings.Contains(prefix, "="):
		return true
	}
	// In a header that has several words, "id" may be the name of an attribute.
	return c.Place == Header && name == "id" && strings.Contains(prefix, " ")
}

// isEchoMarker reports whether the argument of echo is a single word, like the markers that scanners print.
func isEchoMarker(argument string) bool {
	n := skipWhile(argument, 0, isWordByte)
	rest := strings.TrimLeft(argument[n:], " ")
	return n >= 3 && (rest == "" || oneOf(rest[0], ";|&#>$`)"))
}

// shellSpaceLen returns the length of the prefix of s that a shell treats as white space.
func shellSpaceLen(s string) int {
	i := 0
	for {
		switch rest := s[i:]; {
		case rest == "":
			return i
		case rest[0] == ' ' || rest[0] == '\t':
			i++
		case rest[0] != '$':
			return i
		case strings.HasPrefix(rest, "${ifs"):
			// $IFS holds the shell's field separators. Skip to the closing brace if there is one nearby.
			i += max(len("${ifs"), strings.IndexByte(substring(rest, 0, 12), '}')+1)
		case strings.HasPrefix(rest, "$ifs"):
			i += len("$ifs")
		// This is the empty $9 in $IFS$9.
		case i > 0 && isDigit(byteAt(rest, 1)) && s[i-1] != ' ':
			i += 2
		default:
			return i
		}
	}
}

// parseShellCall parses the program name at the start of s, ignoring the characters that a shell removes from it.
func parseShellCall(s string) (call shellCall) {
	i := shellSpaceLen(s)
	braces := byteAt(s, i) == '{'
	if braces || byteAt(s, i) == '(' {
		i += 1 + shellSpaceLen(s[i+1:])
	}
	var name [48]byte
	begin, nameLen := i, 0
scan:
	for ; i < len(s); i++ {
		switch b := s[i]; {
		// A shell removes quotes and escapes. Inside a name, as in wh'o'ami, they are a disguise.
		case oneOf(b, `'"\^`):
			if !call.disguised && nameLen > 0 {
				afterQuotes := skipWhile(s, i, func(c byte) bool { return oneOf(c, `'"\^`) })
				call.disguised = isLetter(byteAt(s, afterQuotes))
			}
		// Skip a parameter that expands to nothing, as in who$@ami.
		case b == '$' && isPositionalParameter(s, i):
			i = i + 1
			call.disguised = true
		// Skip a short expansion inside the name, such as ${x} or $().
		case b == '$' && shellSpaceLen(s[i:]) == 0 && oneOf(byteAt(s, i+1), "{(") &&
			strings.ContainsAny(substring(s, i, 8), "})"):
			i = i + strings.IndexAny(s[i:], "})")
			call.disguised = true
		// The name ends here. In a brace expansion such as {cat,/etc/passwd}, a comma separates the words.
		case isBlank(b), oneOf(b, "$<>;|&)`#"), b == ',' && braces:
			break scan
		// The name is too long, or has a character that no program's name has.
		case nameLen == len(name), !isWordByte(b) && !oneOf(b, "/.?*:[]-"):
			return shellCall{}
		default:
			name[nameLen] = b
			nameLen++
		}
	}
	call.name = s[begin:i]
	call.rest = s[i:]
	base := name[:nameLen]
	// Strip the directory from the name. A Unix directory must end in "bin", or use wildcards as in /???/c?t
	// /etc/passwd. A Windows directory must end in "system32".
	if path := unsafeString(base); nameLen > 0 && name[0] == '/' {
		cut := strings.LastIndexByte(path, '/')
		isWildcardPath := cut > 1 && strings.ContainsAny(path[:cut], "?*") &&
			allOf(path, func(c byte) bool { return isLetter(c) || oneOf(c, "/?*") })
		// A wildcard path counts as a program if its first argument is an absolute path.
		if isWildcardPath && byteAt(call.rest, shellSpaceLen(call.rest)) == '/' {
			call.traits = needsOptionOrPath
		} else if !strings.HasSuffix(path[:cut], "bin") {
			return shellCall{}
		}
		base = base[cut+1:]
		call.disguised = true
	} else if cut := strings.Index(path, "system32"); cut >= 0 {
		base = base[cut+len("system32"):]
		call.disguised = true
	}
	call.traits |= programs[strings.TrimSuffix(strings.TrimPrefix(unsafeString(base), "/"), ".exe")]
	if call.traits != 0 {
		call.hasCommandArgs = call.looksLikeCommandArgs(braces)
	}
	return call
}

// isPositionalParameter reports whether the dollar sign at i begins $1, $@ or $*, which expand to nothing inside a
// name.
func isPositionalParameter(s string, i int) bool {
	next := byteAt(s, i+1)
	return shellSpaceLen(s[i:]) == 0 && (oneOf(next, "@*") || isDigit(next))
}

// looksLikeCommandArgs reports whether the first argument is typical of a command rather than of a sentence. braces
// means that the command is a brace expansion, in which commas separate the words. The method also sets s.disguised if
// $IFS replaces the space.
func (s *shellCall) looksLikeCommandArgs(braces bool) bool {
	spaceLen := shellSpaceLen(s.rest)
	if braces && byteAt(s.rest, 0) == ',' {
		spaceLen = 1
	}
	args := s.rest[spaceLen:]
	// A redirection counts if it is a here-string or names an absolute path.
	if oneOf(byteAt(args, 0), "<>") {
		if strings.HasPrefix(args, "<<<") {
			return true
		}
		args = strings.TrimLeft(args, "<>& ")
		return byteAt(args, 0) == '/' && strings.Count(substring(args, 0, 12), "/") > 1
	}
	if spaceLen == 0 || args == "" {
		return false
	}
	// $IFS replaces the space.
	if strings.Contains(s.rest[:spaceLen], "$") {
		s.disguised = true
		return true
	}
	// A program that is given by its full path runs another known program.
	if s.disguised && s.name[0] == '/' && isLetter(args[0]) && programs[args[:skipWhile(args, 0, isLetter)]] != 0 {
		return true
	}
	quoted := oneOf(args[0], `'"`)
	args = strings.TrimLeft(args, `'"`)
	wordEnd := skipWhile(args, 0, func(c byte) bool { return !isBlank(c) && !oneOf(c, ";|&`)'\"}#>") })
	word := args[:wordEnd]
	afterWord := strings.TrimLeft(args[wordEnd:], " ")
	// In a sentence, another word would follow the first argument. Any non-ASCII character counts as a word.
	noWordFollows := afterWord == "" || (!isLetter(afterWord[0]) && afterWord[0] < utf8.RuneSelf)
	if s.traits&takesHost != 0 {
		word, _, _ = strings.Cut(word, "/")
	}
	dot := strings.LastIndexByte(word, '.')
	// dotted means that the word ends like a file name or a domain, with a dot and two to seven letters.
	dotted := dot >= 0 && len(word)-dot > 2 && len(word)-dot < 9 && allOf(word[dot+1:], isLetter)
	switch {
	// Options, paths and URLs are typical of any command. The later cases depend on the kind of argument that the
	// program takes.
	case byteAt(args, 0) == '-':
		isShortOption := isLetter(byteAt(args, 1))
		isCount := isDigit(byteAt(args, 1)) && s.traits&takesFile != 0 // as in head -1
		isLongOption := byteAt(args, 1) == '-' && isLetter(byteAt(args, 2))
		return isShortOption || isCount || isLongOption
	case byteAt(args, 0) == '/':
		// A lone slash counts only at the end of the value.
		return wordEnd > 1 || afterWord == ""
	case strutil.HasAnyPrefix(args, "./", "../", "~/", "$(", "`", `c:\`, "c:/", `\\`, `..\`, "%temp%", "%windir%",
		"%systemroot%",
		"http://", "https://", "ftp://"):
		// These all count, except for an HTTP URL that echo or printf merely prints.
		printsHTTPURL := s.traits == takesAnyWord && args[0] == 'h'
		return !printsHTTPURL
	// The argument is itself a program or, for PowerShell's iex, an expression.
	case programs[word]&distinctiveName != 0 && noWordFollows,
		programs[word] != 0 && (s.name == "busybox" || s.name == "sudo" || s.name == "nohup"),
		s.name == "iex" && byteAt(args, 0) == '(':
		return true
	case s.traits&takesHost != 0:
		if dotted && noWordFollows {
			return true
		}
		if isIPv4 := strings.Count(word, ".") == 3 && isDigit(word[0]); isIPv4 || word == "localhost" {
			return true
		}
		// The host name may also contain a command substitution.
		return strings.Contains(word, "$(") || (dot > 0 && byteAt(args, wordEnd) == '`')
	case s.traits&takesNumber != 0 && allOf(word, isDigit):
		return noWordFollows
	case s.traits&takesAnyWord != 0:
		// echo and printf count if their output is redirected, piped or computed, or if they print a variable.
		head := substring(args, 0, 200)
		if strutil.ContainsAny(head, ">/", "> /") {
			return true
		}
		if (quoted || noWordFollows) && strutil.ContainsAny(head, ">", "|base64", "| base64", "|sh", "|md5sum", "$((") {
			return true
		}
		return byteAt(args, 0) == '$' && isLetter(byteAt(args, 1))
	// These are Windows commands such as "net user".
	case strings.HasPrefix(s.name, "net"):
		isSubcommand := word == "user" || word == "localgroup" || word == "view"
		return (isSubcommand && noWordFollows) || strings.Contains(afterWord, "/add")
	case s.name == "wmic":
		return true
	// These are "ps aux", "ip addr", and "reg query" with a registry key such as HKLM.
	case s.name == "ps" || s.name == "ip" || s.name == "reg":
		return word == "aux" || (word == "addr" && noWordFollows) ||
			(word == "query" && strings.HasPrefix(afterWord, "hk"))
	case strings.HasPrefix(s.name, "powershell"):
		return word == "iex" || strings.Contains(word, "-") || strings.Contains(word, "(")
	}
	return s.traits&takesFile != 0 && dotted && noWordFollows
}
