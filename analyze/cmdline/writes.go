package cmdline

import (
	"cmp"
	"path"
	"slices"
	"strings"
)

// switchParameters are the parameters of the cmdlets for files, services and the registry that take no value.
var switchParameters = strings.Fields("force passthru verbose confirm whatif recurse append nonewline noclobber container " +
	"asbytestream usebasicparsing asynchronous")

// BindParameters returns the values of a cmdlet's parameters, which are listed in the order of their positions. As in
// PowerShell, a name may be abbreviated.
func BindParameters(arguments []string, parameters ...string) []string {
	values := make([]string, len(parameters))
	var positional []string
	for i := 0; i < len(arguments); i++ {
		option, isNamed := strings.CutPrefix(arguments[i], "-")
		if !isNamed || option == "" {
			positional = append(positional, arguments[i])
			continue
		}
		// A value may be attached with a colon, as in -Name:value.
		name, value, hasValue := strings.Cut(option, ":")
		name = strings.ToLower(name)
		if strings.HasPrefix(name, "lit") || name == "filepath" || name == "pspath" {
			name = "path"
		}
		isMeant := func(parameter string) bool { return strings.HasPrefix(parameter, name) }
		position := slices.IndexFunc(parameters, isMeant)
		takesValue := position >= 0 || !slices.ContainsFunc(switchParameters, isMeant)
		if !hasValue && i+1 < len(arguments) && (takesValue || isBoolean(arguments[i+1])) {
			i++
			value = arguments[i]
		}
		if position >= 0 {
			values[position] = value
		}
	}
	for i := range values {
		if values[i] == "" && len(positional) > 0 {
			values[i], positional = positional[0], positional[1:]
		}
	}
	return values
}

// writtenFileReaders holds, by program, a function that returns the files that a call writes. An unknown file is "".
var writtenFileReaders = map[string]func(*Call) []string{
	"tee": (*Call).listOperands, "truncate": (*Call).listOperands, "touch": (*Call).listOperands,

	"cp": listCopies, "mv": listCopies, "ln": listCopies, "install": listCopies, "rsync": listCopies,
	"copy": listCopies, "xcopy": listCopies, "move": listCopies, "expand": listCopies, "extrac32": listCopies,
	"replace": listCopies, "robocopy": listRobocopyFiles,
	"copy-item": listCopiedItem("path"), "move-item": listCopiedItem("path"), "start-bitstransfer": listCopiedItem("source"),
	"ren": listRenamedItem, "rename": listRenamedItem, "rename-item": listRenamedItem,

	"out-file": listPathParameter, "set-content": listPathParameter, "add-content": listPathParameter,
	"tee-object": listPathParameter, "new-item": listNewItem,

	"curl": listOptionValue("-o"), "wget": listOptionValue("-O", "-P"), "dd": listOptionValue("of"),
	"invoke-webrequest": listOptionValue("-outfile", "-o"), "invoke-restmethod": listOptionValue("-outfile"),
	"esentutl": listOptionValue("-d"),

	"sed":       listLastOperandWith("-i"),
	"certutil":  listLastOperandWith("-urlcache", "-decode", "-decodehex"),
	"bitsadmin": listLastOperandWith("-transfer", "-addfile"),
}

// listWrittenFiles returns the files that a program writes according to its arguments.
func listWrittenFiles(name string, c *command) []string {
	read := writtenFileReaders[name]
	if read == nil || c.syntax == posixSyntax && (name == "expand" || name == "rename" || name == "replace") {
		return nil
	}
	call := Call{Program: name, Arguments: textsOf(c.words[1:]), isPOSIX: c.syntax == posixSyntax}
	for i, argument := range call.Arguments {
		if !call.hasPOSIXOptions() && name != "wget" {
			call.Arguments[i] = strings.ToLower(argument)
		}
	}
	return slices.DeleteFunc(read(&call), func(file string) bool { return file == "" || isRegistryPath(file) })
}

func isRegistryPath(file string) bool {
	return strings.HasPrefix(file, "hk") && strings.Contains(file, ":") || strings.Contains(file, "registry::")
}

func (c *Call) listOperands() []string {
	return slices.DeleteFunc(slices.Clone(c.Arguments), c.isOption)
}

func (c *Call) findOptionValue(options ...string) string {
	for _, term := range c.AppendTerms(nil) {
		if option, value, hasValue := strings.Cut(term, "="); hasValue && slices.Contains(options, option) {
			return value
		}
	}
	return ""
}

func listOptionValue(options ...string) func(*Call) []string {
	return func(c *Call) []string { return []string{c.findOptionValue(options...)} }
}

// listLastOperandWith is for a program that writes to its last operand if it has one of the options.
func listLastOperandWith(options ...string) func(*Call) []string {
	return func(c *Call) []string {
		operands := c.listOperands()
		hasOption := slices.ContainsFunc(c.AppendTerms(nil), func(term string) bool { return slices.Contains(options, term) })
		if !hasOption || len(operands) == 0 || strings.Contains(operands[len(operands)-1], "://") {
			return nil
		}
		return operands[len(operands)-1:]
	}
}

// pathOfCopy returns the file that results from copying source to destination, which may be a folder.
func (c *Call) pathOfCopy(source, destination string) string {
	name := baseName(source)
	switch {
	case destination == "":
		return ""
	case baseName(destination) == "":
		return destination + name
	case !c.isPOSIX && path.Ext(baseName(destination)) == "" && path.Ext(name) != "" && baseName(destination) != destination &&
		!filesWithoutExtension[baseName(destination)]:
		return destination + `\` + name
	}
	return destination
}

// filesWithoutExtension are the files of Windows that their names would show as folders.
var filesWithoutExtension = newSet("hosts authorized_keys administrators_authorized_keys sshd_config recentviews")

func listCopies(c *Call) (files []string) {
	operands := c.listOperands()
	if folder := c.findOptionValue("-t", "--target-directory"); folder != "" && c.isPOSIX {
		operands = slices.DeleteFunc(operands, func(operand string) bool { return operand == folder })
		operands = append(operands, strings.TrimSuffix(folder, "/")+"/")
	}
	for i := range len(operands) - 1 {
		files = append(files, c.pathOfCopy(operands[i], operands[len(operands)-1]))
	}
	return slices.Compact(files)
}

// listRobocopyFiles reads "robocopy SOURCE DESTINATION FILE...". The names after an option may be exclusions.
func listRobocopyFiles(c *Call) (files []string) {
	for i := 2; i < len(c.Arguments) && !c.isOption(c.Arguments[i]); i++ {
		files = append(files, c.Arguments[1]+`\`+c.Arguments[i])
	}
	return files
}

func listCopiedItem(sourceParameter string) func(*Call) []string {
	return func(c *Call) []string {
		values := BindParameters(c.Arguments, sourceParameter, "destination")
		return []string{c.pathOfCopy(values[0], values[1])}
	}
}

func listRenamedItem(c *Call) []string {
	values := BindParameters(c.Arguments, "path", "newname")
	return []string{strings.TrimSuffix(values[0], baseName(values[0])) + baseName(values[1])}
}

func listPathParameter(c *Call) []string { return BindParameters(c.Arguments, "path") }

func listNewItem(c *Call) []string {
	values := BindParameters(c.Arguments, "path", "name", "itemtype", "type")
	if strings.HasPrefix(cmp.Or(values[2], values[3]), "d") { // a directory
		return nil
	}
	return []string{strings.TrimSuffix(cmp.Or(values[0], ".")+`\`+values[1], `\`)}
}

// writtenArgumentByMethod holds the position of the file among the arguments of the methods of .NET that write one.
var writtenArgumentByMethod = map[string]int{
	"writealltext": 0, "writeallbytes": 0, "writealllines": 0, "appendalltext": 0, "appendalllines": 0,
	"copy": 1, "move": 1, "copyfile": 1, "downloadfile": 1, "downloadfileasync": 1,
}

var registryMethods = []string{"setvalue", "regwrite", "regdelete", "setenvironmentvariable"}

// addMethodCall adds the call of a method that writes a file or a registry value. Its program is the name with a dot.
func (b *builder) addMethodCall(method string, tokens []token) {
	position, writesFile := writtenArgumentByMethod[method]
	if !writesFile && !slices.Contains(registryMethods, method) {
		return
	}
	call := b.newCall("."+method, powerShellSyntax)
	for len(tokens) > 0 {
		end := slices.IndexFunc(tokens, func(t token) bool { return t.is(symbolToken, ",") })
		if end < 0 {
			end = len(tokens)
		}
		constants, _ := b.listConstants(tokens[:end])
		call.Arguments = append(call.Arguments, b.foldCase(b.cleanPaths(strings.Join(constants, " "))))
		tokens = tokens[min(end+1, len(tokens)):]
	}
	if position >= len(call.Arguments) || call.Arguments[position] == "" {
		return
	}
	if method == "setvalue" && b.openedKey != "" && !strings.HasPrefix(call.Arguments[0], "hkey_") {
		call.Arguments = slices.Insert(call.Arguments, 0, b.foldCase(b.openedKey))
	}
	if writesFile {
		call.Writes = []string{call.Arguments[position]}
		call.IsAppending = strings.HasPrefix(method, "append")
	}
	call.Text = b.flatten(call.Program + "(" + strings.Join(call.Arguments, ",") + ")")
	b.insertCall(len(b.script.Calls), call)
}

var cmdBuiltins = newSet("copy move ren rename del erase rd rmdir md mkdir mklink cd chdir pushd dir type echo set start call")

// Performer returns the program whose process does the work of a call on Windows. For a cmdlet, a built-in command or a
// redirection, that is the shell.
func (c *Call) Performer() string {
	switch {
	case c.syntax == powerShellSyntax && (c.isRedirected || strings.ContainsAny(c.Program, "-.")):
		return "powershell"
	case c.syntax == cmdSyntax && (c.isRedirected || cmdBuiltins[c.Program]):
		return "cmd"
	}
	return c.Program
}
