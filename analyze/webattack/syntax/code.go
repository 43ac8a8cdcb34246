package syntax

import "strings"

var (
	formCall       = Form{"a call that runs code or commands, or reads files", "执行代码、命令或读写文件的函数调用"}
	formServerCode = Form{"a block of server-side script", "服务端脚本代码块"}
	formPrototype  = Form{"a property path to the prototype of all objects", "指向对象原型的属性路径（原型污染）"}
	formOptions    = Form{"command-line options for PHP-CGI", "传给 PHP-CGI 的命令行选项"}
	formInvoke     = Form{"a route to a class of the framework itself", "直接调用框架内部类的路由"}
)

var (
	// runners run their argument, or touch the file that it names.
	runners = words("system exec shell_exec passthru popen proc_open pcntl_exec eval assert create_function call_user_func call_user_func_array execute executeglobal " +
		"file_put_contents file_get_contents readfile highlight_file show_source scandir fputs fwrite fopen include include_once require_once __import__ " +
		"execsync spawnsync gzinflate base64_decode str_rot13 ini_set set_time_limit")
	printers = words("print print_r printf echo die exit var_dump write")
	// methods are the same for languages in which they belong to a module.
	methods = []string{
		"os.system", "os.popen", "os.execute", "io.popen", "subprocess.call", "subprocess.run", "subprocess.popen", "subprocess.check_output", "subprocess.getoutput",
		"mainmodule.require", "process.binding", "process.spawn", "constructor._load", "constructor.constructor", "process.start", "pty.spawn", `".execute`, "'.execute", "server.createobject",
	}
)

func (c *Checker) code() Hit {
	s := c.low
	if c.Marks&Backslash != 0 && c.Place != Header {
		if i := strings.Index(s, `think\`); i >= 0 && i < 24 && hasAny(s[i:], "/invoke", "/input", "/write", "/display", "/get", "/load") {
			return Hit{Form: formInvoke, At: i}
		}
	}
	if startsAny(s, "__proto__[", "__proto__.", "constructor[prototype]", "constructor.prototype.") && !named(c.Name, freeText) {
		return Hit{Form: formPrototype}
	}
	if c.Place == Query && c.Name == "" && hasAny(s, "allow_url_include=", "auto_prepend_file=") {
		return Hit{Form: formOptions}
	}
	if i := strings.Index(s, "{php}"); i >= 0 && strings.Contains(s[i:], "{/php}") {
		return Hit{Form: formServerCode, At: i}
	}
	if c.Marks&Angle != 0 {
		short := !named(c.Name, freeText) && (c.Place != Body || strings.Count(s, "\n") < 2) // and no pasted file
		if i := serverTag(s); i >= 0 && (short && s[i+1] == '?' && hasAny(s[i:], "(", "`", ";", "$", `"`, "'") || webShell(s[i:])) {
			return Hit{Form: formServerCode, At: i, Expect: digestOf(c.Text, s)}
		}
	}
	if i := strings.Index(s, "$_"); i > 0 && c.Marks&Paren != 0 && len(s) < 400 && strings.HasSuffix(s, ";") && indexAny(s[:i], shellSinks) >= 0 && webShell(s) {
		return Hit{Form: formCall, At: indexAny(s[:i], shellSinks)}
	}
	return c.findDangerousCall()
}

// findDangerousCall looks for a call of a function that runs code or commands.
func (c *Checker) findDangerousCall() Hit {
	s := c.low
	for i := 1; i < len(s); i++ {
		n := strings.IndexByte(s[i:], '(')
		if n < 0 {
			break
		}
		i += n
		if begin, sure := runs(s, i); begin >= 0 {
			if tag := serverTag(s[:begin]); tag >= 0 {
				begin = tag
			}
			return Hit{Form: formCall, At: begin, Doubtful: !sure || begin == 0 && named(c.Name, freeText) && !strings.HasSuffix(s, ";"), Expect: digestOf(c.Text, s)}
		}
	}
	return Hit{}
}

// runs tells where the dangerous call whose parenthesis stands at open begins, or -1.
func runs(s string, open int) (begin int, sure bool) {
	if begin = indirect(s, open); begin >= 0 {
		return begin, true
	}
	near := max(0, open-32)
	lead := strings.TrimRight(s[near:open], " \t\r\n")
	if i := strings.LastIndex(lead, "/*"); i >= 0 && strings.HasSuffix(lead, "*/") {
		lead = strings.TrimRight(lead[:i], " ")
	}
	end := near + len(lead)
	for begin = end; begin > 0 && end-begin < 24 && wordByte(s[begin-1]); {
		begin--
	}
	name, before := s[begin:end], at(s, begin-1)
	if len(name) < 3 {
		return -1, false
	}
	argument := strings.TrimLeft(window(s, open+1, 64), " @")
	first := argument[:skip(argument, 0, wordByte)]
	literal := oneOf(at(argument, 0), "'\"`") || at(argument, 0) == '$' && !digit(at(argument, 1))
	switch {
	case name == "require":
		if hasAny(window(argument, 0, 20), "child_process") || startsAny(argument, `'fs').`, `"fs").`) {
			return begin, true
		}
	case name == "phpinfo":
		if at(argument, 0) == ')' || digit(at(argument, 0)) || at(argument, 0) == '-' {
			return begin, true
		}
	case printers[name]:
		if (first == "md5" || first == "chr") && at(argument, 3) == '(' || name == "write" && strings.HasSuffix(s[:begin], "response.") && digit(at(argument, 0)) {
			return begin, true
		}
	case before == '.' && !oneOf(at(s, begin-2), `'"`) || before == '.' && name == "execute":
		for _, m := range methods {
			if strings.HasSuffix(s[:end], m) && (literal || oneOf(at(argument, 0), "[)")) {
				return end - len(m), true
			}
		}
	case !runners[name] || before == '>' && at(s, begin-2) == '-' || before == ':' && at(s, begin-2) == ':':
	case literal, first != "" && oneOf(at(argument, len(first)), "(") && end == open, startsAny(argument, "request.", "system.text.", "system.convert."):
		// These are also words, and functions of query languages.
		common := name == "include" || name == "execute" || name == "assert" || end != open && name == "system"
		return begin, !common || hasAny(argument, "$_", "request", "response.", "://", "/etc/", "base64", "chr(")
	case name == "system" || name == "exec" || name == "passthru" || name == "shell_exec":
		if programs[first]&alone != 0 && at(argument, len(first)) == ')' && end == open {
			return begin, true
		}
	}
	return -1, false
}

// indirect tells where a call of a computed name begins, or -1: ('sys'.'tem')('id'), $_GET['f']($x).
func indirect(s string, open int) int {
	near := max(0, open-32)
	if startsAny(s[open+1:], "$_post[", "$_get[", "$_request[", "$_cookie[") {
		if i := strings.LastIndexByte(s[near:open], '$'); i >= 0 && allOf(s[near+i+1:open], wordByte) {
			return near + i
		}
	}
	if !oneOf(s[open-1], `)]"'`) {
		return -1
	}
	if i := strings.LastIndex(s[near:open], "$_"); i >= 0 && s[open-1] == ']' && startsAny(s[near+i+2:], "get[", "post[", "request[", "cookie[") {
		return near + i
	}
	var name [12]byte
	n, i := len(name), open-1
	for ; i >= near && n > 0 && (wordByte(s[i]) || oneOf(s[i], `()[]'". `)); i-- {
		if letter(s[i]) || s[i] == '_' {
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

// serverTag returns where PHP, JSP or ASP code begins, or -1. Two bytes turn up in any picture, so text must follow them.
func serverTag(s string) int {
	for i := 0; i < len(s); i++ {
		n := strings.IndexByte(s[i:], '<')
		if n < 0 {
			break
		}
		i += n
		rest := window(s, i+1, 12)
		switch at(rest, 0) | 0x20 {
		case '?':
			if !oneOf(at(rest, 1), "pP= \t\r\n@$e") {
				continue
			}
		case '%':
		case 'j':
			if !strings.HasPrefix(rest, "jsp:") {
				continue
			}
		case 's':
			if tag, _, _ := strings.Cut(window(s, i, 80), ">"); !strings.EqualFold(window(rest, 0, 6), "script") || !hasAny(tag, "runat", "RUNAT", `"php"`, "=php", "'php'") {
				continue
			}
		default:
			continue
		}
		if len(rest) >= 6 && rest[0] >= '%' && MarksOf(rest)&(High|Control) == 0 {
			return i
		}
	}
	return -1
}

var (
	shellSinks = []string{
		"eval(", "eval (", "eval/*", "eval request", "assert(", "system(", "exec(", "passthru(", "popen(", "proc_open(", "create_function", "call_user_func", "array_map(",
		"preg_replace(", "execute(", "execute request", "executeglobal", "processbuilder", "defineclass", "assembly.load", "process.start", "processstartinfo",
		"wscript.shell", "scriptengine", "file_put_contents(", "move_uploaded_file(", "fileoutputstream", "`$_", "]($_", "include $_", "include($_", "($_post[", "($_request[",
	}
	shellInputs = []string{
		"$_post", "$_get", "$_request", "$_cookie", "$_server", "$_files", "php://input", "getallheaders", "request.", "request(", "request[", "base64_decode", "gzinflate", "str_rot13",
	}
)

// webShell tells whether script runs what a request gives it.
func webShell(low string) bool {
	return indexAny(low, shellSinks[:len(shellSinks)-2]) >= 0 && indexAny(low, shellInputs) >= 0 || len(low) < 200 && indexAny(low, shellSinks) >= 0 && strings.Count(low, "$") > 2
}
