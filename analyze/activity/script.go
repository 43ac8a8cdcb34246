package activity

import (
	"strings"

	"fengsui/analyze/cmdline"
	"fengsui/analyze/program"
	"fengsui/capture/event"
)

// addScript parses PowerShell code. It adds its commands and their effects, which are the services, tasks and registry
// values that they create.
func (d *deriver) addScript(text string) {
	if text != "" {
		d.addParsedScript(cmdline.ParsePowerShell(text, false /* isPartial */))
	}
}

func (d *deriver) addParsedScript(script cmdline.Script) {
	script.ResolvePaths("")
	d.addCommand("script", &script)
	d.addEffects("script", &script)
}

// addHostApplication adds the command line of the process in which PowerShell runs.
func (d *deriver) addHostApplication(line string) {
	if line != "" {
		path, arguments := cmdline.CutProgram(line, "" /* the program's file name is unknown */)
		d.addParsedScript(cmdline.ParseHostApplication(program.Name(path), path, arguments))
	}
}

// readScriptBlock reads event 4104. Windows splits a long script into parts, wherever the limit falls.
func (d *deriver) readScriptBlock() {
	text := d.eventData("ScriptBlockText")
	part, _ := cmdline.ParseNumber(d.eventData("MessageNumber")) // 0 if absent
	partCount, _ := cmdline.ParseNumber(d.eventData("MessageTotal"))
	preceding := d.event.Text(event.PowershellPrecedingText)
	switch {
	case text == "":
	case part > 1 && preceding == "":
		// Without the earlier parts, it is not known whether this one begins in code, a string or a comment.
		d.addParsedScript(cmdline.ParseText(text))
	default:
		d.addParsedScript(cmdline.ParsePowerShell(preceding+text, part < partCount))
	}
}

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

// readExchangeCmdlet reads Exchange's management log, whose first two values are a cmdlet and its parameters.
func (d *deriver) readExchangeCmdlet() {
	if values := d.unnamedData(); len(values) >= 2 {
		d.addScript(values[0] + " " + values[1])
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
	var out, value strings.Builder
	// The record does not escape the quotes inside a value.
	writeValue := func() {
		text := strings.TrimSpace(value.String())
		if text != "" {
			out.WriteString(" '" + valueEscaper.Replace(strings.Trim(text, `"“”`)) + "'")
		}
		value.Reset()
	}
	inValue := false
	for line := range strings.Lines(record) {
		if rest, ok := strings.CutPrefix(line, invocationLabel); ok {
			writeValue()
			command, _, _ := strings.Cut(rest, "):")
			if out.Len() > 0 {
				out.WriteString(" | ")
			}
			out.WriteString(command)
			inValue = false
			continue
		}
		if name, firstLine, ok := parseBinding(line); ok {
			writeValue()
			inValue = name != "InputObject"
			line = firstLine
			if inValue {
				out.WriteString(" -" + name)
			}
		}
		if inValue {
			value.WriteString(line)
		}
	}
	writeValue()
	return out.String()
}

var valueEscaper = strings.NewReplacer("'", "''", "‘", "''", "’", "''")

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
			d.addStatement(textBetween(record, "\nstatement:", "\nadditional_information:"))
		}
	}
}

// addStatement adds a statement of SQL as text, and the command line that it passes to xp_cmdshell.
func (d *deriver) addStatement(statement string) {
	normalized := cmdline.Normalize(statement)
	d.addCommand("sql", &cmdline.Script{Text: normalized.Text, Disguises: normalized.Disguises})
	if _, argument, ok := strings.Cut(normalized.Quoted, "xp_cmdshell"); ok {
		d.addCommandLine("sql", "cmd /c "+textBetween(argument, "'", "'"))
	}
}
