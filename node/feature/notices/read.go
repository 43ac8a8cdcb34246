package notices

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"time"
	"unicode"

	"fengsui/analyze/intel/claim"
	"fengsui/analyze/intel/notice"
	"fengsui/gmcrypto"
	"fengsui/internal/netrange"
	"fengsui/node/api"
	"fengsui/node/feature/retrohunt/prevalence"
	"fengsui/node/infra/noticefile"
	"fengsui/node/siem/blocking/blockstate"
	"fengsui/node/soc/cases"
)

const (
	textFileName = "通报正文.txt"
	defaultTitle = "网络安全通报"
)

// Source is a notice as it has arrived.
type Source struct {
	Text  string          `json:"text,omitempty" doc:"a notice in prose, or a list of indicators"`
	File  *api.PolicyFile `json:"file,omitempty" doc:"instead of text: a text, Word, WPS, table, PDF or mail file"`
	Title string          `json:"title,omitempty" maxLength:"200" doc:"default: that of the notice"`

	DocumentNumber string `json:"document_number,omitempty" maxLength:"100" doc:"default: that of the notice"`
}

// Value is a value of a notice, with what an act would do with it if it is ticked.
type Value struct {
	notice.Candidate
	Why       api.Wording `json:"why,omitzero" doc:"the reason in words"`
	CanSearch bool        `json:"searchable" doc:"stored events can show it"`
	CanWatch  bool        `json:"watchable"`
	Blocks    []string    `json:"blocks,omitempty" doc:"the addresses and networks that a block of it covers"`
	Spared    string      `json:"spared,omitempty" enum:"private,protected,harmless" doc:"why it is neither blocked nor watched"`
	IsWatched bool        `json:"watched,omitempty" doc:"it is an indicator that raises alerts"`
}

// Preview is the reading of a notice that is not saved.
type Preview struct {
	Heading
	Title           string          `json:"title"`
	Due             time.Time       `json:"due,omitzero" doc:"when the notice wants its reply"`
	Values          []Value         `json:"values"`
	Vulnerabilities []Vulnerability `json:"vulnerabilities,omitempty"`
	// BlockRefusal and BlockNotices come from a dry run of the order for the ticked values.
	BlockRefusal string   `json:"block_refusal,omitempty" doc:"why nothing can be blocked now"`
	BlockNotices []string `json:"block_notices,omitempty" doc:"where a block takes effect late or never, and why"`
}

// cleanLine returns a text as one line of limited length, without characters that would not show.
func cleanLine(text string, maxRunes int) string {
	words := strings.FieldsFunc(text, func(r rune) bool { return unicode.IsSpace(r) || !unicode.IsGraphic(r) })
	return fmt.Sprintf("%.*s", maxRunes, strings.Join(words, " "))
}

func (svc *Service) readFile(ctx context.Context, source Source) (file noticefile.File, err error) {
	options := svc.cfg.LoadOptions()
	options.MaxValues = maxValues
	switch {
	case source.File != nil && source.Text != "":
		return file, badRequestf("", "give the text of the notice or its file, not both")
	case source.File != nil:
		file, err = noticefile.Read(ctx, source.File.Name, source.File.Content, options)
	default:
		file.Text = source.Text
		file.Reading, err = notice.ReadContext(ctx, source.Text, options)
	}
	isWithoutValues := len(file.Candidates)+len(file.Vulnerabilities) == 0
	switch {
	case ctx.Err() != nil:
		return file, ctx.Err()
	case errors.Is(err, notice.ErrTooManyValues), len(file.Candidates) > maxValues, len(file.Vulnerabilities) > maxVulnerabilities:
		return file, badRequestf("split it, or import it as intelligence",
			"up to %d values and %d numbers of vulnerabilities are handled at once, and the notice has more", maxValues, maxVulnerabilities)
	case err != nil:
		return file, badRequestf("", "%v", err)
	case isWithoutValues && file.Warning != nil:
		return file, badRequestf("", "no value was found, but a part of the notice was not read: %v", file.Warning)
	case isWithoutValues:
		return file, badRequestf("", "the notice names no address, domain, URL, file digest or number of a vulnerability")
	}
	return file, prevalence.CheckSharing(file.Reading)
}

// read returns the record that a notice would have, and its text.
func (svc *Service) read(ctx context.Context, source Source) (*record, []byte, error) {
	file, err := svc.readFile(ctx, source)
	if err != nil {
		return nil, nil, err
	}
	// The same notice is one record, whether it was pasted or read from a file.
	text := []byte(strings.TrimSpace(strings.ReplaceAll(file.Text, "\r\n", "\n")) + "\n")
	r := &record{values: file.Candidates, heading: Heading{
		DocumentNumber:       cmp.Or(cleanLine(source.DocumentNumber, 100), cleanLine(file.Number, 100)),
		Issuer:               cleanLine(file.Issuer, 100),
		TLP:                  file.TLP,
		VulnerabilityNumbers: file.Vulnerabilities,
		TextSM3:              fmt.Sprintf("%x", gmcrypto.SM3(text)),
	}}
	if file.Warning != nil {
		r.heading.Warning = cleanLine(file.Warning.Error(), 500)
	}
	r.Title = cmp.Or(cleanLine(source.Title, 200), cleanLine(file.Title, 200), defaultTitle)
	if due, ok := file.Deadline.Resolve(time.Now()); ok {
		r.Until = due
	}
	for i := range r.values {
		r.values[i].Sentence = cleanLine(r.values[i].Sentence, 400)
	}
	return r, text, nil
}

// Preview reads a notice, and stores nothing.
func (svc *Service) Preview(ctx context.Context, source Source) (Preview, error) {
	r, _, err := svc.read(ctx, source)
	if err != nil {
		return Preview{}, err
	}
	return svc.preview(ctx, r)
}

// describeContent returns the part of a preview that needs no trial of the block.
func (svc *Service) describeContent(r *record) (p Preview, err error) {
	p = Preview{Heading: r.heading, Title: r.Title, Due: r.Until}
	if p.Values, err = svc.describeValues(r); err != nil {
		return p, err
	}
	p.Vulnerabilities, err = svc.listVulnerabilities(r.heading.VulnerabilityNumbers)
	return p, err
}

func (svc *Service) preview(ctx context.Context, r *record) (Preview, error) {
	p, err := svc.describeContent(r)
	if err != nil {
		return p, err
	}
	request := svc.draftOrder(r, p.Values, time.Now().Add(DefaultBlockDuration))
	if len(request.Targets) == 0 || len(r.orders) > 0 || !r.Closed.IsZero() {
		return p, nil
	}
	request.DryRun = true
	given, err := svc.cfg.GiveOrder(ctx, blockstate.Person{}, request)
	if err != nil {
		p.BlockRefusal = describeError(err)
		return p, ctx.Err()
	}
	for _, site := range given.Preview.Sites {
		p.BlockNotices = append(p.BlockNotices, site.Notices...)
	}
	return p, nil
}

// Save stores a notice, and does nothing else yet. The same text gives the same record while that is open.
func (svc *Service) Save(ctx context.Context, who cases.Caller, source Source) (View, error) {
	r, text, err := svc.read(ctx, source)
	if err != nil {
		return View{}, err
	}
	entries, err := encodeEntries(entry{Heading: &r.heading}, entry{Values: r.values})
	if err != nil {
		return View{}, err
	}
	first := cases.NoticeChange{File: &cases.Upload{Name: textFileName, Content: text}, Entries: entries}
	number, err := svc.cfg.Cases.OpenNotice(ctx, who, r.Title, r.Until, first)
	if err != nil {
		return View{}, err
	}
	return svc.View(ctx, who, number)
}

// describeValues returns the values with the ticks of the latest decision, or else with those of the reader.
func (svc *Service) describeValues(r *record) ([]Value, error) {
	guard, err := svc.cfg.LoadGuard()
	if err != nil {
		return nil, err
	}
	values := []Value{}
	for i, c := range r.values {
		v := guard.describe(c)
		if r.decision != nil {
			v.IsTicked = slices.Contains(r.decision.Ticked, i)
		}
		values = append(values, v)
	}
	return values, nil
}

func (g Guard) describe(c notice.Candidate) Value {
	v := Value{Candidate: c, CanSearch: canSearch(c)}
	if c.Reason != "" {
		v.Why = api.Wording{ZH: c.Reason.Chinese(), EN: c.Reason.English()}
	}
	claims := listClaims(c)
	v.IsWatched = len(claims) > 0
	for i := range claims {
		v.IsWatched = v.IsWatched && g.IsWatched(&claims[i])
		// A port or a URL stands for its server if that is a bare address.
		prefix := netrange.ParseUnmapped(claims[i].Observable().Host())
		v.Spared = cmp.Or(v.Spared, g.explainSparing(&claims[i], prefix))
		if prefix.IsValid() {
			v.Blocks = append(v.Blocks, netrange.Format(prefix))
		}
	}
	if v.Spared != "" {
		v.Blocks = nil
	}
	v.CanWatch = len(claims) > 0 && v.Spared == ""
	return v
}

// explainSparing returns why a value must not be blocked or watched even if it is ticked, or "". prefix may be invalid.
func (g Guard) explainSparing(c *claim.Claim, prefix netip.Prefix) string {
	switch {
	case prefix.Addr().IsPrivate():
		return "private"
	case prefix.IsValid() && g.IsProtected(prefix):
		return "protected"
	case g.IsHarmless(c):
		return "harmless"
	}
	if prefix.IsSingleIP() {
		if server, err := claim.Parse("", prefix.Addr().String()); err == nil && g.IsHarmless(&server) {
			return "harmless"
		}
	}
	return ""
}

func listClaims(c notice.Candidate) (claims []claim.Claim) {
	for _, o := range c.Observables() {
		if parsed, err := claim.Parse(o.Kind, o.Value); err == nil {
			claims = append(claims, parsed)
		}
	}
	return claims
}
