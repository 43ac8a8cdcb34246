package syntax

import (
	"strings"

	"fengsui/internal/strutil"
)

var (
	formCall       = Form{"a call that runs code or commands, or reads files", "执行代码、命令或读写文件的函数调用"}
	formServerCode = Form{"a block of server-side script", "服务端脚本代码块"}
	formPrototype  = Form{"a property path to the prototype of all objects", "指向对象原型的属性路径（原型污染）"}
	formCGIOptions = Form{"command-line options for PHP-CGI", "传给 PHP-CGI 的命令行选项"}
	formInvoke     = Form{"a route to a class of the framework itself", "直接调用框架内部类的路由"}
)

var (
	// dangerousFuncs are functions that execute their argument, or access the file that it names.
	dangerousFuncs = wordSet("system exec shell_exec passthru popen proc_open pcntl_exec eval assert create_function call_user_func call_user_func_array execute executeglobal " +
		"file_put_contents file_get_contents readfile highlight_file show_source scandir fputs fwrite fopen include include_once require_once __import__ " +
		"execsync spawnsync gzinflate base64_decode str_rot13 ini_set set_time_limit")
	printFuncs = wordSet("print print_r printf echo die exit var_dump write")
	// dangerousMethods are the equivalents of dangerousFuncs in languages where they belong to a module.
	dangerousMethods = []string{
		"os.system", "os.popen", "os.execute", "io.popen",
		"subprocess.call", "subprocess.run", "subprocess.popen", "subprocess.check_output", "subprocess.getoutput",
		"mainmodule.require", "process.binding", "process.spawn", "constructor._load", "constructor.constructor",
		"process.start", "pty.spawn", `".execute`, "'.execute", "server.createobject",
	}
)

// checkCode detects injected server-side code in one value of an HTTP request: ThinkPHP routes, prototype pollution,
// PHP-CGI options, script blocks and dangerous calls. c.lower is the value in lower case, and c.Name is the name of its
// parameter. freeTextParams lists the names of parameters that hold free text, such as search terms.
func (c *Checker) checkCode() Hit {
	s := c.lower
	// Marks holds the character classes that occur in the value, and Place is the part of the request that the value
	// comes from.
	if c.Marks&Backslash != 0 && c.Place != Header {
		// A ThinkPHP route names a class of the framework near the start of the value, and then one of its methods.
		const routeOffsetLimit = 24
		if i := strings.Index(s, `think\`); i >= 0 && i < routeOffsetLimit &&
			strutil.ContainsAny(s[i:], "/invoke", "/input", "/write", "/display", "/get", "/load") {
			return Hit{Form: formInvoke, At: i}
		}
	}
	if strutil.HasAnyPrefix(s, "__proto__[", "__proto__.", "constructor[prototype]", "constructor.prototype.") &&
		!isNameIn(c.Name, freeTextParams) {
		return Hit{Form: formPrototype}
	}
	if c.Place == Query && c.Name == "" && strutil.ContainsAny(s, "allow_url_include=", "auto_prepend_file=") {
		return Hit{Form: formCGIOptions}
	}
	if i := strings.Index(s, "{php}"); i >= 0 && strings.Contains(s[i:], "{/php}") {
		return Hit{Form: formServerCode, At: i}
	}
	if c.Marks&Angle != 0 {
		// A short value is neither free text nor a pasted file, which is a request body of several lines. In a short
		// value, any PHP code is reported. In other values, only a web shell is reported.
		isShortValue := !isNameIn(c.Name, freeTextParams) && (c.Place != Body || strings.Count(s, "\n") < 2)
		if i := indexServerTag(s); i >= 0 {
			isPHPInShortValue := isShortValue && s[i+1] == '?' &&
				strutil.ContainsAny(s[i:], "(", "`", ";", "$", `"`, "'")
			if isPHPInShortValue || isWebShell(s[i:]) {
				// Expect is the output by which a response would prove that the server ran the payload. It is known if
				// the payload prints the MD5 of a constant.
				return Hit{Form: formServerCode, At: i, Expect: expectedMD5(c.Text, s)}
			}
		}
	}
	// Look for a short web shell without an opening tag, such as eval($_POST['x']);. A sink is a call that runs code or
	// writes files, and it must precede the PHP request variable ($_…).
	const statementBytesLimit = 400
	inputIndex := strings.Index(s, "$_")
	if inputIndex > 0 && c.Marks&Paren != 0 && len(s) < statementBytesLimit && strings.HasSuffix(s, ";") {
		if sink := indexAny(s[:inputIndex], webShellSinks); sink >= 0 && isWebShell(s) {
			return Hit{Form: formCall, At: sink}
		}
	}
	return c.findDangerousCall()
}

// These bound the text that is examined around the opening parenthesis of a call.
const (
	calleeLookbackBytes    = 32
	funcNameBytesMin       = 3
	funcNameBytesMax       = 24
	argumentLookaheadBytes = 64
)

// findDangerousCall looks for a call of a function that runs code or commands.
func (c *Checker) findDangerousCall() Hit {
	s := c.lower
	for i := 1; i < len(s); i++ {
		n := strings.IndexByte(s[i:], '(')
		if n < 0 {
			break
		}
		i += n
		if begin, certain := dangerousCallAt(s, i); begin >= 0 {
			if tag := indexServerTag(s[:begin]); tag >= 0 {
				begin = tag
			}
			// A user may type a call into a search box, but rarely ends it with a semicolon. A call that may be a
			// search term is only Doubtful, like one that is not certain. A Doubtful hit counts only if the response
			// shows that the attack succeeded.
			mayBeSearchTerm := certain && begin == 0 && isNameIn(c.Name, freeTextParams) && !strings.HasSuffix(s, ";")
			return Hit{
				Form:     formCall,
				At:       begin,
				Doubtful: !certain || mayBeSearchTerm,
				Expect:   expectedMD5(c.Text, s),
			}
		}
	}
	return Hit{}
}

// A functionCall is a name followed by an opening parenthesis, in text that may be code.
type functionCall struct {
	name               string
	nameStart, nameEnd int
	// argument is the start of the text in the parentheses, and firstWord is the word with which it begins.
	argument, firstWord string
	parenFollowsName    bool // neither white space nor a comment precedes the parenthesis
}

// parseFunctionCall parses the call whose opening parenthesis is at index open.
func parseFunctionCall(s string, open int) functionCall {
	searchStart := max(0, open-calleeLookbackBytes)
	// Find the name before the parenthesis, skipping white space and a comment.
	beforeParen := strings.TrimRight(s[searchStart:open], " \t\r\n")
	if i := strings.LastIndex(beforeParen, "/*"); i >= 0 && strings.HasSuffix(beforeParen, "*/") {
		beforeParen = strings.TrimRight(beforeParen[:i], " ")
	}
	nameEnd := searchStart + len(beforeParen)
	nameStart := nameEnd
	for nameStart > 0 && nameEnd-nameStart < funcNameBytesMax && isWordByte(s[nameStart-1]) {
		nameStart--
	}
	// The "@" is PHP's operator for suppressing errors.
	argument := strings.TrimLeft(substring(s, open+1, argumentLookaheadBytes), " @")
	return functionCall{
		name:             s[nameStart:nameEnd],
		nameStart:        nameStart,
		nameEnd:          nameEnd,
		argument:         argument,
		firstWord:        argument[:skipWhile(argument, 0, isWordByte)],
		parenFollowsName: nameEnd == open,
	}
}

// hasVariableOrStringArgument reports whether the argument begins with a PHP variable or a quote.
func (c *functionCall) hasVariableOrStringArgument() bool {
	isPHPVariable := byteAt(c.argument, 0) == '$' && !isDigit(byteAt(c.argument, 1)) // "$1" is not a variable
	return isPHPVariable || oneOf(byteAt(c.argument, 0), "'\"`")
}

// dangerousCallAt returns the start of the dangerous call whose opening parenthesis is at index open, or -1 if the call
// is not dangerous. certain is false if the call could also be harmless.
func dangerousCallAt(s string, open int) (begin int, certain bool) {
	begin = findIndirectCall(s, open)
	if begin >= 0 {
		return begin, true
	}
	call := parseFunctionCall(s, open)
	if len(call.name) < funcNameBytesMin {
		return -1, false
	}
	if call.name == "array_map" && call.hasDangerousCallback() {
		return call.nameStart, true
	}
	if call.name == "require" || call.name == "phpinfo" || printFuncs[call.name] {
		if call.isProbe(s) {
			return call.nameStart, true
		}
		return -1, false
	}

	byteBeforeName, secondByteBeforeName := byteAt(s, call.nameStart-1), byteAt(s, call.nameStart-2)
	// A dot after a quote is PHP's concatenation rather than a method call, except in Groovy's "…".execute().
	isDotMethod := byteBeforeName == '.' && (!oneOf(secondByteBeforeName, `'"`) || call.name == "execute")
	if isDotMethod {
		return call.findDangerousMethod(s)
	}
	// A method (-> or ::) only shares its name with a dangerous function.
	isArrowMethod := byteBeforeName == '>' && secondByteBeforeName == '-'
	isStaticMethod := byteBeforeName == ':' && secondByteBeforeName == ':'
	if !dangerousFuncs[call.name] || isArrowMethod || isStaticMethod {
		return -1, false
	}
	return call.checkDangerousFunction()
}

// hasDangerousCallback reports whether the first argument is the name of a function that runs code or commands. The
// name may be split, as in "ass"."ert".
func (c *functionCall) hasDangerousCallback() bool {
	callback, _, _ := strings.Cut(c.argument, ",")
	switch stringJoiners.Replace(callback) {
	case "assert", "system", "exec", "passthru", "shell_exec":
		return true
	}
	return false
}

var stringJoiners = strings.NewReplacer(`"`, "", "'", "", ".", "", " ", "")

// isProbe reports whether a call to require, phpinfo or a print function has a form that attackers use.
func (c *functionCall) isProbe(s string) bool {
	firstByte := byteAt(c.argument, 0)
	switch c.name {
	case "require":
		// Node.js loads the module for running commands or for accessing files.
		return strutil.ContainsAny(substring(c.argument, 0, 20), "child_process") ||
			strutil.HasAnyPrefix(c.argument, `'fs').`, `"fs").`)
	case "phpinfo":
		return firstByte == ')' || isDigit(firstByte) || firstByte == '-'
	}
	// Scanners test for code execution by printing md5(…) or chr(…), or by writing a number to the response.
	if (c.firstWord == "md5" || c.firstWord == "chr") && byteAt(c.argument, len(c.firstWord)) == '(' {
		return true
	}
	return c.name == "write" && strings.HasSuffix(s[:c.nameStart], "response.") && isDigit(firstByte)
}

// findDangerousMethod returns the start of the method call if it is one of dangerousMethods, and otherwise -1.
func (c *functionCall) findDangerousMethod(s string) (begin int, certain bool) {
	if !c.hasVariableOrStringArgument() && !oneOf(byteAt(c.argument, 0), "[)") {
		return -1, false
	}
	for _, method := range dangerousMethods {
		if strings.HasSuffix(s[:c.nameEnd], method) {
			return c.nameEnd - len(method), true
		}
	}
	return -1, false
}

// checkDangerousFunction returns the start of a call to one of dangerousFuncs, or -1 if its argument is harmless.
func (c *functionCall) checkDangerousFunction() (begin int, certain bool) {
	byteAfterFirstWord := byteAt(c.argument, len(c.firstWord))
	argumentIsCall := c.firstWord != "" && byteAfterFirstWord == '(' && c.parenFollowsName
	argumentIsRequestData := strutil.HasAnyPrefix(c.argument, "request.", "system.text.", "system.convert.")
	if c.hasVariableOrStringArgument() || argumentIsCall || argumentIsRequestData {
		// These names are also ordinary words, and functions of query languages. A call to one of them is certain only
		// if its argument looks like a payload.
		isCommonWord := c.name == "include" || c.name == "execute" || c.name == "assert" ||
			(c.name == "system" && !c.parenFollowsName)
		looksLikePayload := strutil.ContainsAny(c.argument, "$_", "request", "response.", "://", "/etc/", "base64",
			"chr(")
		return c.nameStart, !isCommonWord || looksLikePayload
	}
	// The argument may be an unquoted command, as in system(id). It must be a known program that is useful without
	// arguments.
	runsCommand := c.name == "system" || c.name == "exec" || c.name == "passthru" || c.name == "shell_exec"
	if runsCommand && programs[c.firstWord]&needsNoArgument != 0 && byteAfterFirstWord == ')' && c.parenFollowsName {
		return c.nameStart, true
	}
	return -1, false
}

// findIndirectCall returns the start of a call to a computed name, such as ('sys'.'tem')('id') or $_GET['f']($x), or
// -1.
func findIndirectCall(s string, open int) int {
	searchStart := max(0, open-calleeLookbackBytes)
	// A variable is called with request data, as in $f($_POST['x']).
	if strutil.HasAnyPrefix(s[open+1:], "$_post[", "$_get[", "$_request[", "$_cookie[") {
		if i := strings.LastIndexByte(s[searchStart:open], '$'); i >= 0 && allOf(s[searchStart+i+1:open], isWordByte) {
			return searchStart + i
		}
	}
	if !oneOf(s[open-1], `)]"'`) {
		return -1
	}
	// The function's name comes from the request, as in $_GET['f']($x).
	if i := strings.LastIndex(s[searchStart:open], "$_"); i >= 0 && s[open-1] == ']' &&
		strutil.HasAnyPrefix(s[searchStart+i+2:], "get[", "post[", "request[", "cookie[") {
		return searchStart + i
	}
	// The name may be split, as in ('sys'.'tem'). Collect its letters backwards into the end of name, skipping the
	// quotes, dots, spaces and brackets between them.
	var name [12]byte
	n, i := len(name), open-1
	for ; i >= searchStart && n > 0 && (isWordByte(s[i]) || oneOf(s[i], `()[]'". `)); i-- {
		if isLetter(s[i]) || s[i] == '_' {
			n--
			name[n] = s[i]
		}
	}
	switch string(name[n:]) {
	case "system", "exec", "passthru", "shell_exec", "assert", "phpinfo":
		return i + 1
	}
	return -1
}

// indexServerTag returns the index at which PHP, JSP or ASP code begins, or -1. A two-byte tag occurs by chance in any
// image, so text must follow it.
func indexServerTag(s string) int {
	for i := 0; i < len(s); i++ {
		n := strings.IndexByte(s[i:], '<')
		if n < 0 {
			break
		}
		i += n
		rest := substring(s, i+1, 12)
		// The accepted tags are <?…, <%…, <jsp:… and a <script> element that runs on the server. A case continues the
		// loop to reject this "<", and leaves the switch to accept it. Setting bit 0x20 converts a letter to lower
		// case.
		switch byteAt(rest, 0) | 0x20 {
		case '?':
			if !oneOf(byteAt(rest, 1), "pP= \t\r\n@$e") {
				continue
			}
		case '%': // "<%" needs no further test here
		case 'j':
			if !strings.HasPrefix(rest, "jsp:") {
				continue
			}
		case 's':
			tag, _, _ := strings.Cut(substring(s, i, 80), ">")
			isScript := strings.EqualFold(substring(rest, 0, len("script")), "script")
			if !isScript || !strutil.ContainsAny(tag, "runat", "RUNAT", `"php"`, "=php", "'php'") {
				continue
			}
		default:
			continue
		}
		// At least six bytes must follow the "<", and rest must be free of non-ASCII and control bytes. The test of
		// rest[0] excludes the control characters that setting bit 0x20 has turned into "?" or "%".
		if len(rest) >= 6 && rest[0] >= '%' && MarksOf(rest)&(High|Control) == 0 {
			return i
		}
	}
	return -1
}

var (
	webShellSinks = []string{
		"eval(", "eval (", "eval/*", "eval request", "assert(", "system(",
		"exec(", "passthru(", "popen(", "proc_open(", "create_function", "call_user_func", "array_map(",
		"preg_replace(", "execute(", "execute request", "executeglobal",
		"processbuilder", "defineclass", "assembly.load", "process.start", "processstartinfo",
		"wscript.shell", "scriptengine", "file_put_contents(", "move_uploaded_file(", "fileoutputstream",
		"`$_", "]($_", "include $_", "include($_", "($_post[", "($_request[",
	}
	webShellInputs = []string{
		"$_post", "$_get", "$_request", "$_cookie", "$_server", "$_files", "php://input",
		"getallheaders", "request.", "request(", "request[", "base64_decode", "gzinflate", "str_rot13",
	}
)

// isWebShell reports whether a script executes input from the request. lowerScript is the script in lower case. It must
// have both a sink (a call that runs code or writes files) and an input, or be short with a sink and several variables.
func isWebShell(lowerScript string) bool {
	// The last two sinks, "($_post[" and "($_request[", each contain an input. They are left out of the first test,
	// which either of them would satisfy on its own.
	sinksWithoutInput := webShellSinks[:len(webShellSinks)-2]
	if indexAny(lowerScript, sinksWithoutInput) >= 0 && indexAny(lowerScript, webShellInputs) >= 0 {
		return true
	}
	const shortScriptBytes = 200
	return len(lowerScript) < shortScriptBytes && indexAny(lowerScript, webShellSinks) >= 0 &&
		strings.Count(lowerScript, "$") > 2
}
