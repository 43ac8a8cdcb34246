package activity

import (
	"cmp"
	"html"
	"strings"

	"fengsui/analyze/cmdline"
)

// addService adds two activities to the current event's list: the creation of a Windows service, and the command that
// the service runs. It does nothing unless the caller wants one of these categories (ofService).
func (d *deriver) addService(name, commandLine string) {
	if !d.wants(ofService) {
		return
	}
	script := cmdline.ParseWindowsLine(commandLine)
	d.addDefinition(Activity{Category: ServiceCreation, Service: strings.ToLower(name)}, &script)
	d.addCommand("service", &script)
}

func (d *deriver) readServiceInstall() {
	d.addService(d.eventData("ServiceName"), cmp.Or(d.eventData("ImagePath"), d.eventData("ServiceFileName")))
}

// addTask is like addService, for a scheduled task.
func (d *deriver) addTask(name, commandLine string) {
	if !d.wants(ofTask) {
		return
	}
	script := cmdline.ParseWindowsLine(commandLine)
	d.addDefinition(Activity{Category: TaskCreation, Task: `\` + strings.TrimPrefix(strings.ToLower(name), `\`)}, &script)
	d.addCommand("task", &script)
}

// readTaskDefinition adds one task for each program that the definition runs. The XML is searched and not parsed,
// because logs may truncate it.
func (d *deriver) readTaskDefinition() {
	name := d.eventData("TaskName")
	content := cmp.Or(d.eventData("TaskContent"), d.eventData("TaskContentNew"))
	if strings.HasPrefix(content, "&lt;") { // some exporters leave it escaped
		content = html.UnescapeString(content)
	}
	hasProgram := false
	for action := range strings.SplitSeq(content, "</Exec>") {
		if program := elementText(action, "Command"); program != "" {
			hasProgram = true
			d.addTask(name, program+" "+elementText(action, "Arguments"))
		}
	}
	if !hasProgram {
		d.addTask(name, "")
	}
}

func elementText(xml, name string) string {
	_, rest, _ := strings.Cut(xml, "<"+name+">")
	text, _, _ := strings.Cut(rest, "</"+name+">")
	if data, ok := strings.CutPrefix(text, "<![CDATA["); ok {
		return strings.TrimSuffix(data, "]]>")
	}
	return html.UnescapeString(text)
}

// mofEscapes undoes the escapes in the strings of WMI's object format.
var mofEscapes = strings.NewReplacer(`\\`, `\`, `\"`, `"`, `\n`, "\n", `\r`, "\r", `\t`, "\t")

// readSysmonConsumer reads Sysmon event 20, whose Destination is the command or script of a WMI event consumer.
func (d *deriver) readSysmonConsumer() {
	if d.eventData("Operation") != "Deleted" {
		d.addCommandLine("wmi", mofEscapes.Replace(d.sysmonText("Destination")))
	}
}

// readConsumerBinding reads WMI event 5861, which reports that an event consumer was bound to a filter. The event
// quotes the consumer's definition, whose properties hold the command or script that it runs.
func (d *deriver) readConsumerBinding() {
	definition := d.eventData("PossibleCause")
	for _, property := range []string{"CommandLineTemplate", "ExecutablePath", "ScriptText", "ScriptFilename"} {
		_, rest, _ := strings.Cut(definition, property+` = "`)
		line, _, _ := strings.Cut(rest, "\n")
		text := strings.TrimSuffix(strings.TrimSpace(line), `";`)
		d.addCommandLine("wmi", mofEscapes.Replace(text))
	}
}
