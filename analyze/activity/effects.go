package activity

import (
	"cmp"
	"slices"
	"strings"

	"fengsui/analyze/cmdline"
	"fengsui/analyze/program"
)

// effect describes a program or a cmdlet whose calls create a service, a scheduled task or a registry value. read adds
// the activities for one call, and runs only if one of categories is wanted.
type effect struct {
	categories Category
	read       func(d *deriver, arguments []string)
}

var effects = map[string]effect{
	"reg":                     {ofRegistry, (*deriver).readRegCall},
	"sc":                      {ofService, (*deriver).readSCCall},
	"schtasks":                {ofTask, (*deriver).readSchtasksCall},
	"new-service":             {ofService, (*deriver).readNewServiceCall},
	"set-service":             {ofService, (*deriver).readSetServiceCall},
	"setx":                    {ofRegistry, (*deriver).readSetxCall},
	".setenvironmentvariable": {ofRegistry, (*deriver).readSetEnvironmentCall},
	"rename-itemproperty":     {RegistryDeletion, (*deriver).readRemovalCall},
	".regdelete":              {RegistryDeletion, (*deriver).readRegDeleteCall},
	"set-itemproperty":        {ofRegistry, (*deriver).readItemPropertyCall},
	"new-itemproperty":        {ofRegistry, (*deriver).readItemPropertyCall},
	"new-item":                {ofRegistry, (*deriver).readItemCall},
	"set-item":                {ofRegistry, (*deriver).readItemCall},
	".setvalue":               {ofRegistry, (*deriver).readSetValueCall},
	".regwrite":               {ofRegistry, (*deriver).readRegWriteCall},
	"remove-item":             {RegistryDeletion, (*deriver).readRemovalCall},
	"remove-itemproperty":     {RegistryDeletion, (*deriver).readRemovalCall},
	"clear-itemproperty":      {RegistryDeletion, (*deriver).readRemovalCall},
}

// addEffects adds what a script does to services, tasks, registry values and files.
func (d *deriver) addEffects(source string, script *cmdline.Script) {
	process := d.actor
	// The parser limits the calls. Each may have an effect, so that harmless ones cannot use up the limit.
	d.limit += len(script.Calls)
	for _, rank := range ranks {
		for i := range script.Calls {
			call := &script.Calls[i]
			effect, hasEffect := effects[call.Program]
			if rankOf(call) != rank || !hasEffect && len(call.Writes) == 0 {
				continue
			}
			d.cause = cause{script: script, execution: rank.execution(source, script), isConditional: call.IsConditional}
			// The log of the effect itself would name this program.
			if i > 0 || source != "process" {
				d.actor.program = call.Performer()
				d.actor.kind = program.Describe(d.actor.program).Kind
			}
			if d.wants(effect.categories) && hasEffect {
				effect.read(d, call.Arguments)
			}
			for _, file := range call.Writes {
				if file != "nul" && file != "$null" {
					d.addFileWrite(file)
				}
			}
			d.actor = process
		}
	}
	d.cause = cause{}
}

// findSwitch returns the index of /name or -name, or -1.
func findSwitch(arguments []string, name string) int {
	return slices.IndexFunc(arguments, func(a string) bool { return a == "/"+name || a == "-"+name })
}

// switchValue returns the argument after /name or -name.
func switchValue(arguments []string, name string) string {
	i := findSwitch(arguments, name)
	if i < 0 || i+1 == len(arguments) {
		return ""
	}
	return arguments[i+1]
}

// readRegCall reads "reg add KEY /v NAME /t TYPE /d DATA". /ve, or /d without a name, writes the key's default value.
// It also reads "reg delete".
func (d *deriver) readRegCall(arguments []string) {
	if len(arguments) < 2 || arguments[0] != "add" && arguments[0] != "delete" {
		return
	}
	name, value := switchValue(arguments, "v"), switchValue(arguments, "d")
	if findSwitch(arguments, "ve") >= 0 || findSwitch(arguments, "d") >= 0 {
		name = cmp.Or(name, defaultValueName)
	}
	if arguments[0] == "delete" {
		d.addRegistryDeletion(arguments[1] + `\` + name)
		return
	}
	if strings.HasSuffix(switchValue(arguments, "t"), "word") { // reg_dword or reg_qword
		value = formatDecimal(value) // such as 0x10 to 16
	}
	if key, ok := normalizeKey(arguments[1] + `\` + name); ok {
		d.addRegistryWrite(key, value)
	}
}

// readSCCall reads "sc [\\HOST] create|config NAME binpath= COMMAND". The space after "binpath=" is optional.
func (d *deriver) readSCCall(arguments []string) {
	if len(arguments) > 0 && strings.HasPrefix(arguments[0], `\\`) { // another host
		arguments = arguments[1:]
	}
	if len(arguments) < 3 || arguments[0] != "create" && arguments[0] != "config" {
		return
	}
	for i, argument := range arguments {
		commandLine, ok := strings.CutPrefix(argument, "binpath=")
		if !ok {
			continue
		}
		if commandLine == "" && i+1 < len(arguments) {
			commandLine = arguments[i+1]
		}
		d.addService(arguments[1], commandLine)
		return
	}
}

// readSchtasksCall reads "schtasks /create|/change /tn NAME /tr COMMAND". A change counts only if it sets the command.
func (d *deriver) readSchtasksCall(arguments []string) {
	commandLine := switchValue(arguments, "tr")
	if findSwitch(arguments, "create") >= 0 || findSwitch(arguments, "change") >= 0 && commandLine != "" {
		d.addTask(switchValue(arguments, "tn"), commandLine)
	}
}

func (d *deriver) readNewServiceCall(arguments []string) {
	values := cmdline.BindParameters(arguments, "name", "binarypathname")
	if values[1] != "" {
		d.addService(values[0], values[1])
	}
}

// readSetServiceCall reads Set-Service, which takes the program only as a named parameter.
func (d *deriver) readSetServiceCall(arguments []string) {
	if slices.ContainsFunc(arguments, func(argument string) bool { return strings.HasPrefix(argument, "-bin") }) {
		d.readNewServiceCall(arguments)
	}
}

// These keys hold the environment variables that outlast a process.
const (
	userEnvironmentKey    = `hkcu\environment\`
	machineEnvironmentKey = `hklm\system\currentcontrolset\control\session manager\environment\`
)

// readSetxCall reads "setx NAME VALUE". The switch /m may stand anywhere.
func (d *deriver) readSetxCall(arguments []string) {
	key := userEnvironmentKey
	if i := findSwitch(arguments, "m"); i >= 0 {
		key = machineEnvironmentKey
		arguments = slices.Concat(arguments[:i], arguments[i+1:])
	}
	if len(arguments) == 2 {
		d.addRegistryWrite(key+arguments[0], arguments[1])
	}
}

// readSetEnvironmentCall reads [Environment]::SetEnvironmentVariable(NAME, VALUE, TARGET).
func (d *deriver) readSetEnvironmentCall(arguments []string) {
	if len(arguments) < 3 {
		return
	}
	var key string
	switch target := arguments[2]; {
	case strings.HasSuffix(target, "machine"):
		key = machineEnvironmentKey + arguments[0]
	case strings.HasSuffix(target, "user"):
		key = userEnvironmentKey + arguments[0]
	default:
		return
	}
	if value := arguments[1]; value == "" || value == "$null" {
		d.addRegistryDeletion(key)
	} else {
		d.addRegistryWrite(key, value)
	}
}

// readRegDeleteCall reads the method RegDelete(PATH) of WScript.Shell.
func (d *deriver) readRegDeleteCall(arguments []string) {
	if len(arguments) > 0 {
		d.addRegistryDeletion(arguments[0])
	}
}

func (d *deriver) readItemPropertyCall(arguments []string) {
	values := cmdline.BindParameters(arguments, "path", "name", "value")
	if key, ok := normalizeKey(nameDefaultValue(values[0] + `\` + values[1])); ok && values[1]+values[2] != "" {
		d.addRegistryWrite(key, formatDecimal(values[2]))
	}
}

// readItemCall reads New-Item and Set-Item, whose value becomes the default value of a key.
func (d *deriver) readItemCall(arguments []string) {
	values := cmdline.BindParameters(arguments, "path", "value", "name")
	if key, ok := normalizeKey(values[0] + `\` + values[2] + `\` + defaultValueName); ok && values[1] != "" {
		d.addRegistryWrite(key, values[1])
	}
}

func (d *deriver) readRemovalCall(arguments []string) {
	values := cmdline.BindParameters(arguments, "path", "name")
	// Without a drive or a provider, the path is that of a file.
	if strings.Contains(values[0], ":") {
		d.addRegistryDeletion(values[0] + `\` + values[1])
	}
}

// readSetValueCall reads [Microsoft.Win32.Registry]::SetValue(KEY, NAME, DATA).
func (d *deriver) readSetValueCall(arguments []string) {
	if len(arguments) >= 3 {
		d.readRegWriteCall([]string{arguments[0] + `\` + arguments[1], arguments[2]})
	}
}

// readRegWriteCall reads the method RegWrite(PATH, DATA) of WScript.Shell.
func (d *deriver) readRegWriteCall(arguments []string) {
	if len(arguments) < 2 {
		return
	}
	if key, ok := normalizeKey(nameDefaultValue(arguments[0])); ok {
		d.addRegistryWrite(key, formatDecimal(arguments[1]))
	}
}
