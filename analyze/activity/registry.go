package activity

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"fengsui/analyze/cmdline"
)

// defaultValueName is what Sysmon calls the nameless value of a key.
const defaultValueName = "(default)"

// hives maps each spelling of a root key of the Windows registry to its canonical short name.
var hives = map[string]string{
	"hklm": "hklm", "hkey_local_machine": "hklm", "machine": "hklm",
	"hkcu": "hkcu", "hkey_current_user": "hkcu",
	"hkcr": "hkcr", "hkey_classes_root": "hkcr",
	"hku": "hku", "hkey_users": "hku", "user": "hku",
}

// normalizeKey returns the canonical form of a registry path, so that all spellings of a key compare equal. It reports
// false, and returns the path in lower case, if the path begins with no known root.
func normalizeKey(path string) (string, bool) {
	// Some versions of Sysmon write the nameless value in braces.
	path = strings.Replace(strings.ToLower(path), `\{default}`, `\`+defaultValueName, 1)
	rest := strings.TrimPrefix(path, `\registry\`)
	if _, after, ok := strings.Cut(rest, "registry::"); ok { // PowerShell's provider
		rest = after
	}
	if remote, ok := strings.CutPrefix(rest, `\\`); ok { // \\host\hklm
		_, rest, _ = strings.Cut(remote, `\`)
	}
	end := strings.IndexAny(rest, `:\`)
	if end < 0 || hives[rest[:end]] == "" {
		return path, false
	}
	hive, below := hives[rest[:end]], rest[end+1:]
	if rest[end] == ':' { // a PowerShell drive such as hklm:, whose paths may use either kind of slash
		below = strings.ReplaceAll(below, "/", `\`)
	}
	// Drop wow6432node, so that the 32-bit view of a key equals the 64-bit one.
	parts := slices.DeleteFunc(strings.Split(below, `\`), func(part string) bool {
		return part == "" || part == "wow6432node"
	})
	// Map a user's keys (hku\SID and hku\SID_classes) to hkcu, and a numbered control set to the current one.
	switch {
	case len(parts) == 0:
	case hive == "hku" && strings.HasSuffix(parts[0], "_classes"):
		hive, parts[0] = "hkcu", `software\classes`
	case hive == "hku":
		hive, parts = "hkcu", parts[1:]
	case len(parts) > 1 && parts[0] == "system" && strings.HasPrefix(parts[1], "controlset"):
		parts[1] = "currentcontrolset"
	}
	return hive + `\` + strings.Join(parts, `\`), true
}

// runKeys are the path suffixes of the keys whose values Windows runs as commands at startup or logon.
var runKeys = []string{
	`\currentversion\run\`, `\currentversion\runonce\`, `\currentversion\runonceex\`, `\currentversion\runservices\`,
	`\currentversion\runservicesonce\`, `\policies\explorer\run\`,
}

// addRegistryWrite adds a RegistryWrite to the activities derived from the current event. key is a normalized path that
// ends with the value's name. If the write sets up a service or an autorun command, an activity for that is added too.
func (d *deriver) addRegistryWrite(key, value string) {
	d.add(Activity{Category: RegistryWrite, Key: key, Value: strings.ToLower(value)})
	if below, ok := strings.CutPrefix(key, `hklm\system\currentcontrolset\services\`); ok {
		if service, name, _ := strings.Cut(below, `\`); name == "imagepath" {
			d.addService(service, value)
		}
		return
	}
	// wants reports whether activities of a category are to be derived, and whether there is room for another.
	if d.wants(Command) && slices.ContainsFunc(runKeys, func(run string) bool { return strings.Contains(key, run) }) {
		d.addCommandLine("autorun", value)
	}
}

// addRegistryDeletion adds the deletion of a key or a value, if path is one of the registry.
func (d *deriver) addRegistryDeletion(path string) {
	if key, ok := normalizeKey(path); ok {
		d.add(Activity{Category: RegistryDeletion, DeletedKey: key})
	}
}

// nameDefaultValue completes the path of a value whose name is empty.
func nameDefaultValue(path string) string {
	if strings.HasSuffix(path, `\`) {
		return path + defaultValueName
	}
	return path
}

// formatDecimal rewrites text in decimal if it is a number, such as 0x10, and otherwise returns it unchanged.
func formatDecimal(text string) string {
	if number, ok := cmdline.ParseNumber(text); ok {
		return strconv.FormatUint(number, 10)
	}
	return text
}

// readSysmonRegistry derives a write or a deletion from a Sysmon registry event. The actor is the writing program.
func (d *deriver) readSysmonRegistry() {
	d.setActor(d.eventData("Image"))
	// Only an event that renames a key or a value has a NewName.
	path := cmp.Or(d.eventData("NewName"), d.eventData("TargetObject"))
	eventType := d.eventData("EventType")
	if !strings.HasSuffix(eventType, "Key") {
		path = nameDefaultValue(path)
	}
	if strings.HasPrefix(eventType, "Delete") {
		d.addRegistryDeletion(path)
		return
	}
	value := d.sysmonText("Details")
	switch {
	case value == "(Empty)":
		value = ""
	// Sysmon writes "DWORD (0x00000001)" and "QWORD (0x00000000-0x00000001)".
	case strings.HasPrefix(value, "DWORD (0x"), strings.HasPrefix(value, "QWORD (0x"):
		number := strings.Trim(value[len("DWORD "):], "()")
		value = formatDecimal(strings.Replace(number, "-0x", "", 1))
	}
	key, _ := normalizeKey(path)
	d.addRegistryWrite(key, value)
}

// readRegistryAudit derives a write or a deletion from an audit event of the Windows Security log.
func (d *deriver) readRegistryAudit() {
	// The event holds Windows message codes in place of these texts.
	const valueDeleted, typeDWORD = "%%1906", "%%1876"
	d.setActor(d.eventData("ProcessName"))
	path := nameDefaultValue(d.eventData("ObjectName") + `\` + d.eventData("ObjectValueName"))
	if d.eventData("OperationType") == valueDeleted {
		d.addRegistryDeletion(path)
		return
	}
	value := d.eventData("NewValue")
	if d.eventData("NewValueType") == typeDWORD {
		value = formatDecimal(value)
	}
	key, _ := normalizeKey(path)
	d.addRegistryWrite(key, value)
}
