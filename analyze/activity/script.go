package activity

import (
	"strings"

	"fengsui/analyze/cmdline"
)

// addScript normalizes PowerShell code. It adds the result as a command activity, and also adds the command's effects:
// the services, tasks and registry values that it creates.
func (d *deriver) addScript(text string) {
	if text == "" {
		return
	}
	command := cmdline.Normalize(text)
	d.addCommand("script", command)
	d.addEffects(command)
}

// addHostApplication adds the command line of the process in which PowerShell runs.
func (d *deriver) addHostApplication(line string) {
	program, arguments := cmdline.CutProgram(line, "" /* the program's file name is unknown */)
	d.addScript(strings.TrimSpace(programName(program) + " " + arguments))
}

func (d *deriver) readScriptBlock() { d.addScript(d.eventData("ScriptBlockText")) }

// readModuleLog reads event 4103, PowerShell's module log. Its labels are in the host's language, so both the English
// and the Chinese ones are tried.
func (d *deriver) readModuleLog() {
	d.addScript(rebuildPipeline(d.eventData("Payload")))
	context := d.eventData("ContextInfo")
	d.addHostApplication(textBetween(context, "Host Application = ", "Engine Version = "))
	d.addHostApplication(textBetween(context, "主机应用程序 = ", "引擎版本 = "))
}

// readClassicPowerShell reads events 400 (engine start) and 800 (pipeline execution). One of their unnamed values
// describes the context, and in event 800 another lists the commands of a pipeline.
func (d *deriver) readClassicPowerShell() {
	for _, value := range d.unnamedData() {
		context, _, _ := strings.Cut(value, invocationLabel)
		if _, line, ok := strings.Cut(context, "\tCommandLine="); ok {
			d.addScript(strings.TrimSpace(line))
		}
		d.addScript(rebuildPipeline(value[len(context):]))
		d.addHostApplication(textBetween(context, "HostApplication=", "EngineVersion="))
	}
}

// textBetween returns the text after start, up to the last end or else to the end of text.
func textBetween(text, start, end string) string {
	_, rest, _ := strings.Cut(text, start)
	if i := strings.LastIndex(rest, end); i >= 0 {
		rest = rest[:i]
	}
	return strings.TrimSpace(rest)
}

const invocationLabel = "CommandInvocation("

// rebuildPipeline turns PowerShell's record of a pipeline into the commands that a person would type. The record has
// these lines, and a value may continue over further ones:
//
//	CommandInvocation(Get-Item): "Get-Item"
//	ParameterBinding(Get-Item): name="Path"; value="C:\"
//
// Objects that pass through the pipeline are left out: they are data, and often a command's output.
func rebuildPipeline(record string) string {
	var out strings.Builder
	inValue := false
	for line := range strings.Lines(record) {
		if rest, ok := strings.CutPrefix(line, invocationLabel); ok {
			command, _, _ := strings.Cut(rest, "):")
			if out.Len() > 0 {
				out.WriteString(" | ")
			}
			out.WriteString(command)
			inValue = false
			continue
		}
		if name, value, ok := parseBinding(line); ok {
			inValue = name != "InputObject"
			line = "-" + name + " " + value
		}
		if inValue {
			out.WriteString(" " + strings.TrimSpace(line))
		}
	}
	return out.String()
}

// parseBinding returns the name and the quoted value of a ParameterBinding line, in English or in Chinese.
func parseBinding(line string) (name, value string, ok bool) {
	label, rest, _ := strings.Cut(line, "(")
	if label != "ParameterBinding" && label != "参数绑定" {
		return "", "", false
	}
	_, rest, _ = strings.Cut(rest, "=")
	name, rest, _ = strings.Cut(rest, ";")
	_, value, ok = strings.Cut(rest, "=")
	return strings.Trim(name, `"“”`), value, ok
}

// readSQLAudit reads event 33205 of SQL Server, whose one value has a line "name:value" for each column of the audit.
func (d *deriver) readSQLAudit() {
	for _, record := range d.unnamedData() {
		columns, _, _ := strings.Cut(record, "\nstatement:")
		// Skip logins, whose action_id begins with LGI. Their statement holds connection options or an error message.
		if !strings.Contains(columns, "\naction_id:LGI") {
			d.addCommand("sql", cmdline.Normalize(textBetween(record, "\nstatement:", "\nadditional_information:")))
		}
	}
}
