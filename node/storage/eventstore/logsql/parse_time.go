package logsql

import (
	"strings"
	"time"

	"fengsui/analyze/document/uservalue"
	"fengsui/internal/lazyregexp"
)

var (
	clockText = lazyregexp.New(`^(?:凌晨|早上|上午|中午|下午|晚上)?\d{1,2}(?::\d\d|[点时])`)
	monthText = lazyregexp.New(`^\d{4}(?:[-/]\d{1,2}|年\d{1,2}月)$`)
	// These two match the end of a time that names a whole hour or a whole minute.
	hourText   = lazyregexp.New(`[点时]$`)
	minuteText = lazyregexp.New(`(?:(?:^|[^:\d+])\d{1,2}:\d\d|分)$`)
	periodSign = lazyregexp.New(` ?(?:~|至|到) ?`)
)

func isTimeField(n *Node) bool { return Column(n.Field) == "_time" }

// readClock consumes the time of day after an unquoted date, and returns it with a leading space, or "".
func (p *parser) readClock(date string) string {
	begin := p.pos
	if p.isPlain || p.peek(-1).isQuoted() {
		return ""
	}
	ends := periodSign.Split(date, -1)
	if parsed, err := uservalue.ParseTime(ends[len(ends)-1], p.now, uservalue.Past); err != nil || parsed.HasClock {
		return ""
	}
	if text := p.readUnquoted(true /* inList */); clockText.MatchString(foldWidth(text)) {
		if len(ends) == 1 {
			text += p.readClock(date + " " + text)
		}
		return " " + text
	}
	p.pos = begin
	return ""
}

// parseTimeFilter parses what follows "_time:".
func (p *parser) parseTimeFilter(n *Node) (_ *Node, err error) {
	n.Kind = KindTime
	n.Field = "_time"
	n.isFieldQuoted = false
	begin := p.pos
	n.valueStart = p.inputOffset(p.current().start)
	switch {
	case p.current().is("offset"):
	case p.current().is("day_range", "week_range"):
		p.pos++
		p.skipBrackets()
		n.source = p.textSince(begin)
	case p.current().is("[", "(", "{"):
		n.source, err = p.parseTimeRange(n)
		n.valueStart = n.start
	default:
		n.Operator = p.readOperator()
		err = p.readTime(n)
		if err == nil {
			n.source, err = formatTimeCondition(n.Operator, n.Text(), p.now)
			err = p.locateValueError(n, err)
		}
	}
	if p.current().is("offset") {
		p.pos++
		n.source = strings.TrimSpace(n.source + " offset " + p.readCompound(false /* isFieldName */))
	}
	return n, err
}

func (p *parser) locateValueError(n *Node, err error) error {
	if err == nil {
		return nil
	}
	return errorAt(p.input, n.valueStart, "%v", err)
}

func (p *parser) readTime(n *Node) error {
	if err := p.readValue(n, true /* inList */); err != nil {
		return err
	}
	n.Args[0] += p.readClock(n.Text())
	return nil
}

// parseTimeRange parses two times in brackets, and returns them in LogsQL. As in Lucene, a brace excludes its end, and
// a star leaves it open.
func (p *parser) parseTimeRange(n *Node) (string, error) {
	text := p.current().text
	for i, separators := range [][]string{{",", "to"}, {"]", ")", "}"}} {
		p.pos++
		if err := p.readTime(n); err != nil {
			return "", err
		}
		if n.Text() == "*" {
			n.Args[0] = []string{"1971-01-01", "2200-01-01"}[i]
		}
		end, err := formatTime(n.Text(), p.now)
		if err != nil {
			return "", p.locateValueError(n, err)
		}
		t := p.current()
		if !t.is(separators...) {
			return "", p.errorAt(t, "a comma or a closing bracket must stand here, not %s", describe(t))
		}
		text += end + strings.Replace(strings.ToLower(t.text), "to", ",", 1)
	}
	p.pos++
	return strings.NewReplacer("{", "(", "}", ")").Replace(text), nil
}

// resolveComparedTime turns a comparison such as _time>2027/1/2 into a time filter. One with a short name is left to
// the expansion, because a sender's own field may have that name.
func (p *parser) resolveComparedTime(n *Node) (_ *Node, err error) {
	if !isTimeField(n) {
		return n, nil
	}
	n.Kind = KindTime
	n.Field = "_time"
	n.isFieldQuoted = false
	n.source, err = formatTimeCondition(n.Operator, n.Text(), p.now)
	return n, p.locateValueError(n, err)
}

// formatTimeCondition returns the LogsQL that follows "_time:" for an operator, which may be "", and a typed time.
func formatTimeCondition(operator, text string, now time.Time) (string, error) {
	isPeriod := operator == "" || operator == "="
	if ends := periodSign.Split(text, -1); isPeriod && len(ends) == 2 {
		first, err := formatTime(ends[0], now)
		if err != nil {
			return "", err
		}
		last, err := formatTime(ends[1], now)
		return "[" + first + "," + last + "]", err
	}
	value, err := formatTime(text, now)
	if age, isAge := strings.CutPrefix(value, "now-"); isAge && isPeriod {
		switch {
		case strings.HasSuffix(text, "前") || strings.HasSuffix(text, "ago"):
			return "<" + value, err
		case value != text:
			return age, err
		}
	}
	return operator + value, err
}

// formatTime returns a typed time as the engine reads it, with its zone. It keeps the precision, because a date also
// stands for its whole day.
func formatTime(text string, now time.Time) (string, error) {
	isCompactDate := len(text) == len("20060102") && strings.Trim(text, "0123456789") == ""
	isPlain := plainValue.MatchString(strings.TrimPrefix(text, "-"))
	if isPlain && !isCompactDate && (isValid("_time:"+text) || isValid("_time:["+text+","+text+"]")) {
		return strings.TrimPrefix(addChinaZone("_time:"+text), "_time:"), nil
	}
	date, relative, err := parseTime(text, now)
	text = foldWidth(text)
	layout := "2006-01-02T15:04:05"
	switch {
	case err != nil || relative != "":
		return relative, err
	case monthText.MatchString(text):
		layout = "2006-01"
	case !date.HasClock:
		layout = time.DateOnly
	case date.Nanosecond()%1e6 != 0:
		layout += ".000000000"
	case date.Nanosecond() != 0:
		layout += ".000"
	case hourText.MatchString(text):
		layout = "2006-01-02T15"
	case minuteText.MatchString(text) && date.Second() == 0:
		layout = "2006-01-02T15:04"
	}
	return date.Format(layout + "Z07:00"), nil
}

// formatInstant is like formatTime, but a date stands for its first nanosecond only.
func formatInstant(text string, now time.Time) (string, error) {
	date, relative, err := parseTime(text, now)
	if err != nil || relative != "" {
		return relative, err
	}
	return date.Format("2006-01-02T15:04:05.000000000Z07:00"), nil
}

// formatComparedTime returns the value of a comparison such as time>2027/1/2 for people.
func formatComparedTime(n *Node) string {
	format := formatInstant
	if n.Operator == "=" {
		format = formatTime
	}
	text, err := format(n.Text(), time.Now())
	if err != nil || strings.HasPrefix(text, "now") {
		return quoteUnlessPlain(n.Text())
	}
	return strings.Replace(text, ".000000000", "", 1)
}

// parseTime reads a typed time. If that moves with the clock, it also returns it in a form such as now-1h.
func parseTime(text string, now time.Time) (date uservalue.Date, relative string, err error) {
	date, err = uservalue.ParseTime(text, now, uservalue.Past)
	if err != nil {
		return date, "", err
	}
	later, err := uservalue.ParseTime(text, now.Add(time.Nanosecond), uservalue.Past)
	switch distance := date.Sub(now); {
	case later.Sub(date.Time) != time.Nanosecond:
	case distance == 0:
		relative = "now"
	case distance < 0:
		relative = "now-" + uservalue.FormatDuration(-distance)
	default:
		relative = "now+" + uservalue.FormatDuration(distance)
	}
	return date, relative, err
}
