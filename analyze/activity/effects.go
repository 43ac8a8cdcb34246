package activity

import (
	"cmp"
	"slices"
	"strings"

	"fengsui/analyze/cmdline"
)

// effect describes a program or a cmdlet whose calls create a service, a scheduled task or a registry value. read adds
// the activities for one call, and runs only if one of categories is wanted.
type effect struct {
	categories Category
	read       func(d *deriver, arguments []string)
}

var effects = map[string]effect{
	"reg":              {ofRegistry, (*deriver).readRegCall},
	"sc":               {ofService, (*deriver).readSCCall},
	"schtasks":         {ofTask, (*deriver).readSchtasksCall},
	"new-service":      {ofService, (*deriver).readNewServiceCall},
	"set-itemproperty": {ofRegistry, (*deriver).readItemPropertyCall},
	"new-itemproperty": {ofRegistry, (*deriver).readItemPropertyCall},
}

// addEffects adds the services, tasks and registry values that a script creates.
func (d *deriver) addEffects(source string, script *cmdline.Script) {
	for i := range script.Calls {
		call := &script.Calls[i]
		if effect, ok := effects[call.Program]; ok && d.wants(effect.categories) {
			d.execution = executionOf(source, script, call.IsLoaded)
			effect.read(d, call.Arguments)
		}
	}
	d.execution = ""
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
func (d *deriver) readRegCall(arguments []string) {
	if len(arguments) < 2 || arguments[0] != "add" {
		return
	}
	name, value := switchValue(arguments, "v"), switchValue(arguments, "d")
	if findSwitch(arguments, "ve") >= 0 || findSwitch(arguments, "d") >= 0 {
		name = cmp.Or(name, defaultValueName)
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
	values := bindParameters(arguments, "name", "binarypathname")
	if values[1] != "" {
		d.addService(values[0], values[1])
	}
}

func (d *deriver) readItemPropertyCall(arguments []string) {
	values := bindParameters(arguments, "path", "name", "value")
	if key, ok := normalizeKey(values[0] + `\` + values[1]); ok && values[1] != "" {
		d.addRegistryWrite(key, formatDecimal(values[2]))
	}
}

// switchParameters are the parameters of the cmdlets above that take no value.
var switchParameters = []string{"force", "passthru", "verbose", "confirm", "whatif"}

// bindParameters returns the values of a cmdlet's parameters, which are listed in the order of their positions. As in
// PowerShell, a name may be abbreviated.
func bindParameters(arguments []string, parameters ...string) []string {
	values := make([]string, len(parameters))
	var positional []string
	for i := 0; i < len(arguments); i++ {
		option, isNamed := strings.CutPrefix(arguments[i], "-")
		if !isNamed || option == "" {
			positional = append(positional, arguments[i])
			continue
		}
		// -LiteralPath is treated as -Path. A value may be attached with a colon, as in -Name:value.
		name, value, hasValue := strings.Cut(strings.TrimPrefix(option, "literal"), ":")
		isMeant := func(parameter string) bool { return strings.HasPrefix(parameter, name) }
		position := slices.IndexFunc(parameters, isMeant)
		takesValue := position >= 0 || !slices.ContainsFunc(switchParameters, isMeant)
		if takesValue && !hasValue && i+1 < len(arguments) {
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
