package notice

import (
	"context"
	"slices"
	"strings"

	"fengsui/analyze/intel/threat"
	"fengsui/internal/lazyregexp"
	"fengsui/internal/strutil"
)

// reader collects the mentions of a text.
type reader struct {
	outline
	table       table
	note        ransomNote
	mentions    []mention
	isOutbound  bool      // the text is about hosts that call out, so a source is a victim
	stacked     []wording // the headings of a table that was copied with each cell on a line
	cellCount   int       // the values that have followed them
	hasHarm     bool      // a word for an attacker or a victim has occurred
	isInRequest bool      // the previous paragraph was the first line of an HTTP request
	wasRow      bool      // the previous paragraph was a row of a table
	isMail      bool      // the text begins with the header of a mail, which has not ended yet
	isInList    bool      // the previous paragraph ended with a value
}

var (
	outboundWords = lazyregexp.New(`(?i)[外回反][联连]|受控|被控|失陷|矿池|挖矿|木马|远控|僵尸|c2|outbound|beacon`)
	inboundWords  = lazyregexp.New(`(?i)遭受?.{0,12}攻击|扫描|爆破|暴力破解|注入|inbound|scan|brute`)
)

func findMentions(ctx context.Context, paragraphs []paragraph, maxValues int) ([]mention, error) {
	r := reader{isMail: beginsWithMailHeader(paragraphs)}
	// Only a text that names a destination can mean an infected host by its source.
	hasDestination := slices.ContainsFunc(paragraphs, func(p paragraph) bool {
		return strutil.ContainsAny(strings.ToLower(p.text), "目的ip", "目的地址", "目的 ip", "对端", "dst", "destination")
	})
	isCounted := map[threat.Observable]bool{}
	for i, p := range paragraphs {
		values := joinSpacedDigests(p.text, findValues(p.text))
		for _, v := range values {
			isCounted[v.Observable] = true
		}
		switch {
		case ctx.Err() != nil:
			return nil, ctx.Err()
		case maxValues > 0 && len(isCounted) > maxValues:
			return nil, ErrTooManyValues
		}
		if hasDestination {
			r.noteDirectionOfBlock(paragraphs[i:])
			r.noteDirection(p.text)
		}
		r.note.follow(p.text)
		r.hasHarm = r.hasHarm || readWording(p.text).has(hostile, victim)
		if len(values) == 0 {
			r.readProse(p)
		} else {
			r.readValues(p, values)
		}
		r.wasRow = isRow(p.text) && strings.Trim(p.text, "|-: ") != ""
		r.isMail = r.isMail && isKeyed(p.text) && (i+1 == len(paragraphs) || !paragraphs[i+1].isAfterBlank)
		r.isInRequest = strings.Contains(p.text, " HTTP/1.")
	}
	return r.mentions, ctx.Err()
}

// envelopeField matches the fields of a mail's header that name its parties.
var envelopeField = lazyregexp.New(`^(?:发件人|收件人|抄送|From|To|Cc) ?:`)

// readEnvelope tells the sender of the notice from that of a mail which the notice quotes.
func (r *reader) readEnvelope(m *mention, text string) {
	switch {
	case !envelopeField.MatchString(text):
	case r.isMail:
		m.setFirmRole(contact)
	case strings.HasPrefix(text, "From") && r.hasHarm && m.role == noRole:
		m.setFirmRole(suspect)
		m.isInAccusation = true
	}
}

// beginsWithMailHeader reports whether the notice itself is a mail, whose sender is then its issuer.
func beginsWithMailHeader(paragraphs []paragraph) bool {
	const fieldsMax = 6
	return slices.ContainsFunc(paragraphs[:min(len(paragraphs), fieldsMax)], func(p paragraph) bool {
		return strutil.HasAnyPrefix(p.text, "主题:", "Subject:")
	})
}

// noteDirectionOfBlock looks ahead in a block of fields, which may name the kind of an alert below its addresses.
func (r *reader) noteDirectionOfBlock(block []paragraph) {
	const fieldsMax = 8
	if !block[0].isAfterBlank {
		return
	}
	for i, p := range block[:min(len(block), fieldsMax)] {
		if i > 0 && p.isAfterBlank || !isKeyed(p.text) {
			return
		}
		r.noteDirection(p.text)
	}
}

func (r *reader) noteDirection(text string) {
	if outboundWords.MatchString(text) {
		r.isOutbound = true
	} else if r.isOutbound && inboundWords.MatchString(text) {
		r.isOutbound = false
	}
}

// readProse takes note of a paragraph without a value.
func (r *reader) readProse(p paragraph) {
	r.isInList = false
	if isRule := strings.Trim(p.text, "|-:=+ \t") == ""; isRule {
		return
	}
	r.readDescription(p)
	if r.isSignature(p) {
		r.outline, r.table = outline{}, table{}
		r.begin(section{role: contact})
		return
	}
	t, isHeader := readHeader(p.text)
	// In a form, a row such as 事件类型 and 网站后门 is a field and not a header.
	isField := r.wasRow && !p.isAfterBlank && len(t.columns) == 2 && !t.columns[0].namesKind() && t.columns[0].last != hostile
	isHeader = isHeader && (!isField || t.isFieldOfVictim())
	// Within a table, a further header must name a kind of value. Otherwise it is a row that lacks one.
	isDataRow := isRow(p.text) && r.table.delimiter != "" && len(t.listValueColumns()) == 0
	switch {
	case isHeader && t.isFieldOfVictim():
		r.table = table{}
		r.begin(section{role: victim})
		return
	case isHeader && !isDataRow:
		r.table = t
		if isRow(p.text) || len(t.columns) >= sureColumnsMin {
			if r.findInnermost().hasValue {
				r.end(plainStyle)
			}
			return
		}
	case isRow(p.text): // A row such as "| 受害主机 |" heads the rows below it.
		if w := readWording(keepHead(p.text, contextBytes)); w.gap <= nearGapMax && namesParty(w.last) {
			r.begin(section{role: w.last})
		}
		return
	case findStyle(p.text) != plainStyle || strings.ContainsAny(p.text, ":。"):
		r.table = table{}
	}
	r.stackHeading(p.text)
	r.readLine(p.text)
}

// isSignature reports whether a line names the issuer below a list of indicators, and so ends it.
func (r *reader) isSignature(p paragraph) bool {
	text := strings.ReplaceAll(p.text, " ", "")
	isName := len(text) <= 2*clauseBytes && issuerLine.MatchString(text) && !readWording(text).has(hostile, victim)
	return isName && p.isAfterBlank && r.findInnermost().hasValue && r.findSection().role == hostile
}

// stackHeading collects the headings of a table whose cells each have a line.
func (r *reader) stackHeading(text string) {
	const columnsMax = 12
	w := readWording(keepHead(text, contextBytes))
	switch {
	case strings.Contains(text, "。") || strings.HasSuffix(text, ":") || findStyle(text) != plainStyle:
		r.stacked, r.cellCount = nil, 0
	case w.namesKind() && w.gap <= tightGapMax && len(text) <= labelBytesMax:
		if r.cellCount > 0 || len(r.stacked) == columnsMax {
			r.stacked, r.cellCount = nil, 0
		}
		r.stacked = append(r.stacked, w)
	}
}

// findColumns returns the heading above each value, or nil.
func (r *reader) findColumns(text string, values []value) []wording {
	if columns := r.table.findColumns(text, values); columns != nil {
		return columns
	}
	r.cellCount++
	hasAttackers := slices.ContainsFunc(r.stacked, func(w wording) bool { return w.last.isAnyOf(hostile, source) })
	hasVictims := table{columns: r.stacked}.hasVictims()
	fillsLine := len(values) == 1 && values[0].end-values[0].start >= len(text)
	if !hasAttackers || !hasVictims || !fillsLine {
		return nil
	}
	return []wording{r.stacked[(r.cellCount-1)%len(r.stacked)]}
}

// readValues adds a mention for each value of a paragraph.
func (r *reader) readValues(p paragraph, values []value) {
	text := p.text
	r.readInlineHeading(text, text[:values[0].start])
	columns := r.findColumns(text, values)
	first := len(r.mentions)
	hasDefanged := strings.ContainsAny(p.marked, defangedSigns)
	continuesList := r.isInList && !p.isAfterBlank && columns == nil && !isRow(text) && findStyle(text) == plainStyle
	for i, v := range values {
		before, after := cutAround(text, values, i)
		m := describeValue(p, v)
		s := r.findSection()
		m.section, m.isAmongDefanged, m.followsHarm = s.role, hasDefanged, r.hasHarm
		m.isBelowOtherThing, m.followsRequestLine = s.namesOtherThing, r.isInRequest
		m.isInHarmfulBlock = r.continuesHarmfulBlock(p)
		var previous *mention
		if i > 0 || continuesList {
			previous = &r.mentions[len(r.mentions)-1]
		}
		label := m.readLabel(before, previous, i == 0)
		m.readAsSubject(text)
		if columns != nil {
			m.readColumn(columns[i], &label)
			// Beside a column of hosts, one such as 注册商 tells something about them.
			m.isInOtherColumn = columns[i].namesOtherThing() && !m.hasAddress() &&
				(i > 0 && columns[0].namesKind() || v.isMailbox() && m.section != hostile)
		} else if r.table.hasVictims() && m.role == noRole && m.isListed && v.hasAddress() {
			m.isAmbiguous = true // The row does not fit its table, so the column is unknown.
		}
		r.mentions = append(r.mentions, m)
		r.readRemark(text, after, first, i+1 < len(values))
		if v.isMailbox() {
			r.readEnvelope(&r.mentions[len(r.mentions)-1], text)
		}
		r.note.apply(&r.mentions[len(r.mentions)-1])
		r.settleDigest(label.digestKind, s.digestKind, text, first)
	}
	r.settleDirection(r.mentions[first:])
	readGroups(r.mentions[first:], text)
	if columns != nil && r.table.isLifted(text) {
		for i := first; i < len(r.mentions); i++ {
			if r.mentions[i].role != victim {
				r.mentions[i].setFirmRole(spared)
			}
		}
	}
	r.noteValue()
	// A line such as "C2: …" ends a plain section about something else.
	isAccusation := columns == nil && r.mentions[len(r.mentions)-1].isFirmly(hostile)
	if isAccusation && r.findInnermost().role != hostile {
		r.end(plainStyle)
	}
	r.readLineEnd(text, text[values[len(values)-1].end:])
}

// continuesHarmfulBlock reports whether a paragraph is a field that closely follows one about a hostile value.
func (r *reader) continuesHarmfulBlock(p paragraph) bool {
	const linesMax = 4
	if len(r.mentions) == 0 || !isKeyed(p.text) {
		return false
	}
	last := r.mentions[len(r.mentions)-1]
	isHarmful := last.isSuspected() || last.role == noRole && (last.isInHarmfulBlock || last.isDigest())
	return isHarmful && p.pieces[0].number-last.line <= linesMax
}

// cutAround returns the words between a value and each of its neighbours.
func cutAround(text string, values []value, i int) (before, after string) {
	v := values[i]
	from, to := 0, len(text)
	if i > 0 {
		from = min(values[i-1].end, v.start)
	}
	if i+1 < len(values) {
		to = max(values[i+1].start, v.end)
	}
	return keepTail(text[from:v.start], contextBytes), keepHead(text[v.end:to], contextBytes)
}

// readInlineHeading begins a section at a line such as "2. 恶意域名：…". The lead is what precedes its first value.
func (r *reader) readInlineHeading(text, lead string) {
	style := findStyle(text)
	if style == plainStyle || isRow(text) {
		return
	}
	if style == chapterStyle || readWording(keepHead(lead, contextBytes)).roles != 0 {
		r.begin(section{style: style})
		r.table = table{}
	}
}

// readLineEnd reads what follows the last value of a paragraph, which may announce further ones.
func (r *reader) readLineEnd(text, rest string) {
	r.isInList = strings.Trim(rest, " 、,，") == "" && !isRow(text)
	// In 1.2.3.4以下版本, the word 以下 means "earlier" and not "following".
	announces := announcement.MatchString(keepTail(rest, clauseBytes)) && !strings.Contains(rest, "版本")
	if announces || strings.HasSuffix(rest, ":") {
		r.beginPlain(chooseRole(rest), true)
	}
}

// settleDirection decides whether the source or the destination of a connection is the attacker.
func (r *reader) settleDirection(mentions []mention) {
	// Where only the far end is named, the text speaks from the side of the victim.
	namesSource := slices.ContainsFunc(mentions, func(m mention) bool { return m.role == source })
	namesPeer := slices.ContainsFunc(mentions, isCalledPeer)
	isOutbound := r.isOutbound || namesPeer && !namesSource
	for _, m := range mentions {
		if m.role.isAnyOf(source, destination) && isPrivate(m.findHost()) {
			isOutbound = m.role == source
		}
	}
	attacker := source
	if isOutbound {
		attacker = destination
	}
	for i, m := range mentions {
		switch {
		case !m.role.isAnyOf(source, destination):
		case m.role == attacker, m.isDefanged:
			mentions[i].role = hostile
		default:
			mentions[i].role = victim
		}
	}
}

func isCalledPeer(m mention) bool {
	return m.role == destination && !m.isListed && strings.Contains(m.findWordsBefore(), "对端")
}
