package officeday

import (
	"cmp"
	"embed"
	"fmt"
	"io/fs"
	"maps"
	"strconv"
	"strings"
	"time"
)

//go:embed data/*.txt data/activities/*.txt
var files embed.FS

// Activity is a routine task of people or programs at work, with the templates of the log lines that it produces.
type Activity struct {
	Name      string
	role      string  // the kind of host on which it runs, such as "pc"
	rate      float64 // runs a day, for each host of the role or for the domain
	isPerHost bool
	hours     period
	lines     []lineTemplate
}

// period is a part of the day, measured from midnight.
type period struct{ from, to time.Duration }

var periods = map[string]period{
	"morning": {8 * time.Hour, 9 * time.Hour},
	"work":    {8*time.Hour + 30*time.Minute, 17*time.Hour + 30*time.Minute},
	"night":   {0, 5 * time.Hour},
	"always":  {0, 24 * time.Hour},
}

// separator divides the operands of a step, and the fields of an event. No command in the data contains it.
const separator = " ;; "

// subjectFields replace <by>. They name the acting account in an event of the Security log.
const subjectFields = "SubjectUserSid=<sid> ;; SubjectUserName=<subject> ;; SubjectDomainName=<subjectdomain> ;; " +
	"SubjectLogonId=<logonid>"

const stepInterval = time.Second

// step is a line of a data file, with the lines that are indented below it. verb is the line's first word, and operands
// is the rest.
type step struct {
	verb, operands string
	children       []step
}

func parseSteps(lines []string, indent string) (steps []step, rest []string) {
	for len(lines) > 0 && strings.HasPrefix(lines[0], indent) {
		var s step
		s.verb, s.operands, _ = strings.Cut(strings.TrimSpace(lines[0]), " ")
		s.children, lines = parseSteps(lines[1:], indent+"  ")
		steps = append(steps, s)
	}
	return steps, lines
}

// readSteps parses the data files that match a pattern. A line that begins with # is a comment, and one that begins
// with "... " continues the previous line.
func readSteps(pattern string) []step {
	var lines []string
	names, _ := fs.Glob(files, pattern) // the patterns are well formed
	for _, name := range names {
		text, _ := files.ReadFile(name) // the file is embedded
		for line := range strings.SplitSeq(string(text), "\n") {
			trimmed := strings.TrimSpace(line)
			switch {
			case trimmed == "" || trimmed[0] == '#':
			case strings.HasPrefix(trimmed, "... "):
				lines[len(lines)-1] += trimmed[len("..."):]
			default:
				lines = append(lines, line)
			}
		}
	}
	steps, _ := parseSteps(lines, "")
	return steps
}

// readActivities parses the embedded data. steps.txt defines macros: a name with the steps that it stands for.
// names.txt defines abbreviations: a name with its text. An activity is a line such as "NAME pc 2 per host work", which
// gives its role, daily rate and period, with its steps indented below.
func readActivities() ([]*Activity, error) {
	definitions := map[string][]step{}
	for _, s := range readSteps("data/steps.txt") {
		definitions[s.verb] = s.children
	}
	names := values{}
	for _, s := range readSteps("data/names.txt") {
		names[s.verb] = names.expand(s.operands)
	}
	var activities []*Activity
	for _, s := range readSteps("data/activities/*.txt") {
		a := &Activity{Name: s.verb}
		var unit, hours string
		_, err := fmt.Sscanf(s.operands, "%s %g per %s %s", &a.role, &a.rate, &unit, &hours)
		a.isPerHost = unit == "host"
		a.hours = periods[hours]
		if err != nil || a.hours == (period{}) || !a.isPerHost && unit != "domain" {
			return nil, fmt.Errorf("activity %s: got %q, want the form \"pc 2 per host work\"", a.Name, s.operands)
		}
		b := builder{definitions: definitions}
		if err := b.addSteps(s.children, names); err != nil {
			return nil, fmt.Errorf("activity %s: %w", a.Name, err)
		}
		a.lines = b.lines
		activities = append(activities, a)
	}
	return activities, nil
}

// values maps the name of a placeholder, written <name> in the data, to its text. It holds the values that are known
// when the files are read: abbreviations, the account, the current process, and the operands of a step.
type values map[string]string

// expand replaces the placeholders in text that have a value in v, and leaves the others in place.
func (v values) expand(text string) string {
	return namePattern.ReplaceAllStringFunc(text, func(name string) string {
		if value, ok := v[name[1:len(name)-1]]; ok {
			return value
		}
		return name
	})
}

// withFields returns a copy of v with the given fields, which have the form name=value.
func (v values) withFields(fields ...string) values {
	v = maps.Clone(v)
	for _, field := range fields {
		name, value, _ := strings.Cut(field, "=")
		v[name] = value
	}
	return v
}

// withProcess returns a copy of v in which the current process has become the parent of a new one that runs command.
func (v values) withProcess(command string) values {
	image, _, _ := strings.Cut(command, " ")
	if command[0] == '"' {
		image, _, _ = strings.Cut(command[1:], `"`)
	}
	// A program without a path is in System32 (<sys>), unless the abbreviation <folder-of-PROGRAM> names its folder.
	if !strings.ContainsAny(image, `\/`) {
		program := strings.TrimSuffix(image, ".exe")
		image = cmp.Or(v["folder-of-"+program], v["sys"]) + `\` + program + ".exe"
	}
	// <owner> is the account under which the process runs, and <original> is the program's bare file name.
	return v.withFields("parent="+v["image"], "parentcommand="+v["command"], "parentaccount="+v["owner"],
		"owner="+v["domain"]+`\`+v["account"], "image="+image, "command="+command,
		"original="+image[strings.LastIndexAny(image, `\/`)+1:])
}

// builder turns the steps of an activity into templates of log lines.
type builder struct {
	definitions map[string][]step
	lines       []lineTemplate
	delay       time.Duration // from the start of the activity to the next line
}

func (b *builder) addSteps(steps []step, v values) error {
	for _, s := range steps {
		if err := b.addStep(s, v); err != nil {
			return fmt.Errorf("%s: %w", s.verb, err)
		}
	}
	return nil
}

func (b *builder) addStep(s step, v values) error {
	text := strings.ReplaceAll(s.operands, "<by>", subjectFields)
	operands := strings.Split(v.expand(text), separator)
	switch s.verb {
	case "with": // the children see the name=value operands as placeholders
		return b.addSteps(s.children, v.withFields(operands...))
	case "in": // the children run in the given process, whose start is not logged
		return b.addSteps(s.children, v.withProcess(operands[0]))
	case "run", "exec": // starts a process; the macro of the same name, added below, logs the start
		v = v.withProcess(operands[0]).withFields(operands[1:]...)
		v["argv"] = formatAuditArguments(operands[0])
	case "wait":
		pause, err := time.ParseDuration(operands[0])
		b.delay += pause
		return err
	case "repeat":
		count, err := strconv.Atoi(operands[0])
		for i := 0; i < count && err == nil; i++ {
			err = b.addSteps(s.children, v)
		}
		return err
	case "event": // a Windows event: the log and event ID, followed by the fields
		return b.addLine(formatWindowsEvent(v, operands))
	case "line": // a log line as written
		return b.addLine(operands[0])
	}
	return b.addDefinedStep(s, operands, v)
}

// addDefinedStep expands a macro of steps.txt, with the operands as <1>, <2> and so on. It then adds the children of s.
func (b *builder) addDefinedStep(s step, operands []string, v values) error {
	definition, ok := b.definitions[s.verb]
	if !ok {
		return fmt.Errorf("unknown step with the operands %q", s.operands)
	}
	var numbered []string
	for i, operand := range operands {
		numbered = append(numbered, fmt.Sprintf("%d=%s", i+1, operand))
	}
	b.delay += stepInterval
	if err := b.addSteps(definition, v.withFields(numbered...)); err != nil {
		return err
	}
	return b.addSteps(s.children, v)
}

// addLine adds the template of one log line. The placeholders that remain in text are variables, which get their values
// each time the line is written.
func (b *builder) addLine(text string) error {
	parts, err := splitAtVariables(text)
	b.lines = append(b.lines, lineTemplate{delay: b.delay, parts: parts})
	return err
}
