package syntax

import (
	"strconv"
	"strings"

	"fengsui/internal/strutil"
)

var (
	formArithmetic    = Form{"arithmetic in a template expression", "模板表达式中的算术探测"}
	formRuntimeAccess = Form{"a template expression that reaches into the runtime", "访问运行环境的模板表达式"}
	formJava          = Form{"an OGNL, SpEL or EL expression that calls Java", "调用 Java 类的 OGNL、SpEL 或 EL 表达式"}
	formClassLoader   = Form{"a property path to the class loader", "指向类加载器的属性路径"}
)

var templateDelimiters = [...]struct{ open, close string }{
	{"${", "}"},
	{"#{", "}"},
	{"%{", "}"},
	{"*{", "}"},
	{"{{", "}}"},
	{"{%", "%}"},
	{"<%", "%>"},
	{"<#", ">"},
	{"[#", "]"},
	{"#set", "\n"},
	{"@(", ")"},
	{"{", "}"},
}

var (
	// runtimeAccessMarkers lead from a template's variables to classes, modules or processes. They count only inside
	// template delimiters.
	runtimeAccessMarkers = []string{
		"__class__", "__globals__", "__mro__", "__subclasses__", "__builtins__", "__import__",
		"__init__", "__base", `\x5f\x5f`, "|attr(", "config.items(", "lipsum.",
		"getclass(", ".class.", "forname(", "classloader", "getruntime",
		"processbuilder", "scriptengine", "java.lang.", "java.io.", "java.util.scanner", "t(java",
		"?new(", "freemarker.template", "?api", "constructor.constructor",
		"constructor(", "mainmodule", "child_process", "process.env", "_self.env",
		"filter('system", `filter("system`, "map('system", `map("system`, "system(", "popen(", "exec(", "passthru",
		"shell_exec", "['__", `["__`, "eval(", "phpinfo(", "md5(", "${sleep(", "${@", "file.open(", "file.read(",
		"#context", "#application", "#request", "#attr", "#parameters", "applicationscope",
		"pagecontext.get", "getsession(", "setattribute(", "getparameter(", "$smarty.", "system.diagnostics",
		"script:javascript:", "script:js:", "dns:address|", "url:utf-8:",
		"file:utf-8:", "%x(", "settings.secret_key", "getenv(", "get_flashed_messages.",
	}
	// javaCalls need no delimiters, because many vulnerable applications evaluate a whole parameter.
	javaCalls = []string{
		"_memberaccess", "@java.lang.", "@ognl.", "@org.apache.", "#context[", "#context.get(", "#application.get(",
		"#application[", "#request.get(", "#request[",
		"t(java.", "t(org.spring", "getruntime().exec(", "getclass().forname(",
		"class.forname(\"java", "class.forname('java", "newjava.lang.processbuilder(", "newprocessbuilder(",
		"getenginebyname(", "xwork.methodaccessor",
		"xmlapplicationcontext(", "mvel2.sh.shellsession(", "java.lang.runtime.getruntime(",
	}
	loaderPaths = []string{
		"class.module.classloader", "class.classloader", "class['classloader']", `class["classloader"]`,
	}
)

// checkExpression detects expression-language and template injection: paths to the class loader, Java calls, and
// template expressions. c.lower is the parameter's value in lower case, and c.Name is the parameter's name.
//
// A hit is Doubtful if harmless requests look the same, as when a user types the name of a Java call into a search
// field. Expect is the output that a server would produce if it evaluated the payload.
func (c *Checker) checkExpression() Hit {
	s := c.lower
	if i := strings.Index(s, "classloader"); i > 0 {
		i = indexAny(s, loaderPaths)
		// A property path contains no spaces.
		if i >= 0 && !strings.Contains(s[:i], " ") {
			return Hit{Form: formClassLoader, At: i}
		}
	}
	// This is a cheap test for fragments of javaCalls, made before the costly search. c.Marks holds the classes of
	// special characters that occur in the value, such as Paren for parentheses and Sigil for any of "@#$!*".
	if c.Marks&(Paren|Sigil) != 0 &&
		strutil.ContainsAny(s, "java", "#", "getruntime", "forname", "processbuilder", "@o", "getengine", "context(",
			"mvel") {
		i := c.indexIgnoringSpace(javaCalls)
		hasCallOrAssignment := c.Marks&(Paren|Equals) != 0
		// ".java:" marks a pasted stack trace, which names the same classes.
		if i >= 0 && hasCallOrAssignment && !strings.Contains(s, ".java:") {
			// A user who searches for a Java call types just the call, without string arguments.
			mayBeSearchText := i == 0 && isNameIn(c.Name, freeTextParams) && !strings.ContainsAny(s, `'"`)
			return Hit{Form: formJava, At: i, Doubtful: mayBeSearchText}
		}
	}
	if c.Marks&(Brace|Angle|Sigil) == 0 {
		return Hit{}
	}
	return c.findTemplateExpression()
}

// findTemplateExpression looks between the delimiters of template languages for arithmetic, or for access to the
// runtime.
func (c *Checker) findTemplateExpression() Hit {
	s := c.lower
	searchedTo := 0 // end of the previous expression, which is not searched again
	for i := 0; i < len(s); i++ {
		if !oneOf(s[i], "$#%*{<[@") {
			continue
		}
		// Only the first delimiter that opens at i is examined. Each break below moves on to the next position.
		for _, d := range templateDelimiters {
			if !strings.HasPrefix(s[i:], d.open) {
				continue
			}
			const probeBytesMax, expressionBytesMax = 40, 2048
			isSingleBrace := d.open == "{"
			// bodyPrefix is the text after the opening delimiter, cut at the closing one or at probeBytesMax. That is
			// enough for the short probes that are checked first.
			bodyPrefix, _, closed := strings.Cut(substring(s, i+len(d.open), probeBytesMax), d.close)
			if result, isArithmetic := evalArithmetic(bodyPrefix); isArithmetic && (closed || d.open == "#set") {
				// A single brace is common in ordinary text, so it counts only with a multiplication, at the start or
				// after a plus sign.
				atStartOrAfterPlus := i == 0 || s[i-1] == '+'
				if !isSingleBrace || (atStartOrAfterPlus && strings.Contains(bodyPrefix, "*")) {
					return Hit{Form: formArithmetic, At: i, Expect: result}
				}
			}
			// The whole value is {{config}} or {{self}}.
			if d.open == "{{" && closed && i == 0 && len(s) == len(bodyPrefix)+len("{{}}") {
				if name := strings.TrimSpace(bodyPrefix); name == "config" || name == "self" {
					return Hit{Form: formRuntimeAccess, Doubtful: isNameIn(c.Name, freeTextParams)}
				}
			}
			// This position lies within an expression that was already searched for runtimeAccessMarkers.
			if i < searchedTo {
				break
			}
			// A single brace must begin a known template tag.
			if isSingleBrace &&
				!strutil.HasAnyPrefix(bodyPrefix, "if ", "if(", "if:", "php", "system(", "$smarty", "pboot:",
					"literal") {
				break
			}
			expression := substring(s, i, expressionBytesMax)
			// Search up to the closing delimiter. After "{" and "<#", search the whole window instead, including the
			// text that follows the tag.
			if d.open != "{" && d.open != "<#" {
				expression, _, _ = strings.Cut(expression, d.close)
			}
			searchedTo = i + len(expression)
			// Between <% and %>, a pair of backquotes runs a shell command.
			if indexAny(expression, runtimeAccessMarkers) >= 0 ||
				(d.open == "<%" && strings.Count(expression, "`") == 2) {
				// Scanners often inject md5(constant), and look for its digest in the response. expectedMD5 computes
				// that digest.
				return Hit{Form: formRuntimeAccess, At: i, Expect: expectedMD5(c.Text, s)}
			}
			break
		}
	}
	return Hit{}
}

// indexIgnoringSpace searches the value with its white space removed, and returns the index in the original value, or
// -1.
func (c *Checker) indexIgnoringSpace(needles []string) int {
	packed := c.scratch[:0]
	for i := range len(c.lower) {
		if !isBlank(c.lower[i]) {
			packed = append(packed, c.lower[i])
		}
	}
	c.scratch = packed
	n := indexAny(unsafeString(packed), needles)
	// Map the index back to the original value by counting its non-blank bytes.
	for i := 0; n >= 0; i++ {
		if !isBlank(c.lower[i]) {
			n--
			if n < 0 {
				return i
			}
		}
	}
	return -1
}

// evalArithmetic evaluates an expression such as "7*7" or "1000+337". The only reason to put one into a template is to
// probe whether it is evaluated.
func evalArithmetic(body string) (result string, ok bool) {
	// In an assignment such as #set($x=7*7), evaluate the right side.
	if _, assigned, has := strings.Cut(body, "="); has {
		body = assigned
	}
	body = strings.Trim(body, " {}()")
	if i := strings.IndexByte(body, ')'); i >= 0 {
		body = body[:i]
	}
	i := strings.IndexAny(body, "*+-")
	if i < 0 {
		return "", false
	}
	left := strings.Trim(body[:i], ` '"`)
	right := strings.Trim(body[i+1:], ` '"`)
	// Both operands must be numbers of at most nine digits.
	if !allOf(left, isDigit) || !allOf(right, isDigit) || len(left) > 9 || len(right) > 9 {
		return "", false
	}
	// A subtraction counts only if its left operand has at least five digits, so that an ordinary range or date such as
	// 2024-10 does not match.
	if body[i] == '-' && len(left) < 5 {
		return "", false
	}
	a, _ := strconv.ParseInt(left, 10, 64) // nine digits cannot overflow
	b, _ := strconv.ParseInt(right, 10, 64)
	switch body[i] {
	case '*':
		a *= b
	case '+':
		a += b
	default:
		a -= b
	}
	return strconv.FormatInt(a, 10), true
}
