package websitemod

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"fengsui/analyze/document/uservalue"
	"fengsui/analyze/webpage"
	"fengsui/gmcrypto/identity"
	"fengsui/node/api"
	"fengsui/node/feature/website"
	"fengsui/node/feature/website/browser"
	"fengsui/node/feature/website/crawl"
	"fengsui/node/feature/website/vulnscan"
	"fengsui/node/infra/terminal"
	"fengsui/node/module/command"
)

func websiteAddCommand() command.Command {
	return command.Command{
		Name: "website add",
		Args: "ID URL [--name TEXT] [--unit TEXT] [--from SITE,…] [--every 5m] [--expect TEXT] [--addresses " +
			"NET,…] [--resolvers IP,…] [--trusted DOMAIN,…] [--inside] [--paused]",
		Summary: "monitor a website, from here or from sites below",
		Help: `ID is the website's official ID or any short name; an entry of the same ID is replaced. To add many at once, issue a policy of kind websites.

    fengsui website add 4401060001 https://www.example.gov.cn/ --from 440106,440111 --resolvers 114.114.114.114` +
			command.NodeFlagsHelp,
		Run: func(ctx context.Context, e command.Env, args []string) error {
			f := command.NewFlags(e).ForNode()
			// --unit is the responsible organization. --from lists the sites that check the website, and --every is the
			// check interval. --addresses lists the networks that its name may resolve to. --resolvers adds DNS servers
			// to the node's own. --trusted lists other domains that belong with the website. --inside marks an internal
			// website, which may have a private address.
			name := f.String("name", "", "what people call it")
			unit := f.String("unit", "", "who answers for it")
			expect := f.String("expect", "", "words that it must show")
			from := f.String("from", "", "the sites that look")
			every := f.Duration("every", 5*time.Minute, "between rounds")
			addresses := f.String("addresses", "", "where its name may lead")
			f.SetKind(uservalue.Networks, "addresses")
			resolvers := f.String("resolvers", "", "asked beside the node's own")
			trusted := f.String("trusted", "", "domains that are not foreign to it")
			inside := f.Bool("inside", false, "it lies in an inner network")
			paused := f.Bool("paused", false, "do not look for now")
			// The numbers are the minimum and maximum number of arguments, and the text describes them in a usage
			// error.
			c, err := f.ParseAndDial(args, 2, 2, "an ID and a URL")
			if err != nil {
				return err
			}
			split := func(s *string) []string { return strings.Fields(strings.ReplaceAll(*s, ",", " ")) }
			entry := website.Entry{
				ID:              f.Args[0],
				URL:             f.Args[1],
				Name:            *name,
				Unit:            *unit,
				Expect:          *expect,
				IntervalSeconds: max(1, int(every.Seconds())),
				Addresses:       split(addresses),
				Resolvers:       split(resolvers),
				Trusted:         split(trusted),
				Internal:        *inside,
				Paused:          *paused,
			}
			for _, site := range split(from) {
				entry.ProbeFrom = append(entry.ProbeFrom, identity.Site(site))
			}
			err = SaveWebsites.Do(ctx, c, api.BodyOf(WebsiteList{Websites: []website.Entry{entry}}))
			if err == nil {
				f.Env.WarnOfDelivery(ctx, c, split(from))
			}
			return reportDone(f, "is saved", err)
		},
	}
}

// reportDone prints the website's ID, which is the first argument of the command, and doneMessage if err is nil. It
// returns err.
func reportDone(f *command.Flags, doneMessage string, err error) error {
	if err == nil {
		// Word marks a fixed text of the program, which is translated when it is printed.
		f.Notef("%s %s\n", f.Args[0], command.Word(doneMessage))
	}
	return err
}

// websiteActionCommand returns a command that calls do for one website. If warning is not empty, the command first asks
// for confirmation. warning is then the prompt, with a %s for the website's ID.
func websiteActionCommand(
	verb, summary, help, doneMessage, warning string, do func(context.Context, *api.Client, string) error,
) command.Command {
	args := "ID"
	if warning != "" {
		args += " [--yes]"
	}
	return command.Command{
		Name:    "website " + verb,
		Args:    args,
		Summary: summary,
		Help:    help + "\n\n    fengsui website " + verb + " 4401060001" + command.NodeFlagsHelp,
		Run: func(ctx context.Context, e command.Env, args []string) error {
			f := command.NewFlags(e).ForNode()
			c, err := f.ParseAndDial(args, 1, 1, "the ID of a website")
			if err == nil && warning != "" {
				err = f.Confirm(warning, f.Args[0])
			}
			if err != nil {
				return err
			}
			return reportDone(f, doneMessage, do(ctx, c, f.Args[0]))
		},
	}
}

func websiteRemoveCommand() command.Command {
	return websiteActionCommand("remove", "stop monitoring a website", "Its alerts and evidence stay.", "is removed",
		"Website %s will be removed, and no site will monitor it any more.", onWebsite(RemoveWebsite))
}

func websiteCheckCommand() command.Command {
	return websiteActionCommand("check", "check a website from every probe site now",
		"If an authorisation is on file, it is also checked for vulnerabilities, and crawled if Wapiti is installed.",
		"is being checked: see fengsui website show", "", onWebsite(CheckWebsite))
}

func websiteAcceptCommand() command.Command {
	return websiteActionCommand("accept", "accept a website's current changes as harmless",
		"Review them first with `fengsui website show`.", "is accepted as it is now",
		"The current changes of website %s will be accepted as harmless, and will raise no more alerts.",
		func(ctx context.Context, c *api.Client, id string) error {
			row, err := Website.Call(ctx, c, WebsiteInput{ID: id})
			if err != nil {
				return err
			}
			// The list must not be nil, which would be sent as null.
			findings := append([]string{}, row.AcceptableFindings()...)
			return AcceptWebsite.Do(ctx, c, AcceptWebsiteInput{ID: id, Body: WebsiteAcceptance{findings}})
		})
}

func websiteListCommand() command.Command {
	return command.Command{
		Name:    "website list",
		Args:    "[WORD] [--site SITE] [--only unreachable|unsafe] [--limit N] [--json]",
		Summary: "list availability and safety of websites, the worst first",
		Help: "A website is up, down for all probe sites, or partly down. Availability covers the last 30 days.\n" +
			"\n    fengsui website list --only unsafe" + command.NodeFlagsHelp,
		Run: func(ctx context.Context, e command.Env, args []string) error {
			f := command.NewFlags(e).ForNode()
			scope := f.String("site", "", "this site and all below it")
			only := f.String("only", "", "only these")
			limit := f.Int("limit", 1000, "how many at most")
			c, err := f.ParseAndDial(args, 0, 1, "")
			if err != nil {
				return err
			}
			overview, err := Websites.Call(ctx, c, website.Filter{
				Scope: *scope,
				Only:  *only,
				Limit: *limit,
				Text:  strings.Join(f.Args, ""),
			})
			if err != nil {
				return err
			}
			defer f.Notef("%d of %d websites\n", len(overview.Rows), overview.All)
			// "reach" is the reachability, such as up or down. "owner" is the site that added the website.
			// A heading that ends in "…" marks a column that may be shortened.
			return command.PrintAll(f, overview.Rows, []string{"id", "owner", "reach", "available", "troubles", "url…"},
				func(r website.Row) []any {
					var problems []string
					for _, kind := range r.Problems {
						problems = append(problems, e.T(string(kind)))
					}
					// UnreadAttachments is the number of attachments that could not be analysed.
					if r.UnreadAttachments > 0 {
						problems = append(problems, e.Sprintf("(%d unread)", r.UnreadAttachments))
					}
					return []any{
						r.ID, string(r.Owner), command.Word(r.Reach),
						availability(r), strings.Join(problems, " "), r.URL,
					}
				})
		},
	}
}

// availability formats the share of checks (rounds) that succeeded, rounded down to a hundredth of a percent.
func availability(r website.Row) string {
	if r.Rounds == 0 {
		return ""
	}
	return fmt.Sprintf("%.2f%%", float64(10000*(r.Rounds-r.Failed)/r.Rounds)/100)
}

func websiteShowCommand() command.Command {
	return command.Command{
		Name: "website show", Args: "ID [--site SITE] [--json]", Summary: "show a website as each probe site sees it",
		Help: "Shows timings by phase, certificate, resolvers, findings, evidence, and the last two " +
			"vulnerability checks and crawling scans.\n\n    fengsui website show 4401060001" + command.NodeFlagsHelp,
		Run: func(ctx context.Context, e command.Env, args []string) error {
			f := command.NewFlags(e).ForNode()
			owner := f.String("site", "", "the site that has entered it")
			c, err := f.ParseAndDial(args, 1, 1, "the ID of a website")
			if err != nil {
				return err
			}
			r, err := Website.Call(ctx, c, WebsiteInput{ID: f.Args[0], Owner: *owner})
			if err != nil {
				return err
			}
			if *f.JSON {
				return command.PrintJSON(e.Stdout, r)
			}
			err = command.PrintPairs(e.Stdout, "website", r.ID+" "+r.Name, "url", r.URL,
				"reach", command.Word(r.Reach), "available", availability(r))
			for _, probe := range r.ProbeSites {
				fmt.Fprintln(e.Stdout)
				err = errors.Join(err, command.PrintPairs(e.Stdout, probeSiteLines(e, probe)...))
			}
			return err
		},
	}
}

// probeSiteLines returns name-value pairs for one probe site (a site that checks the website).
func probeSiteLines(e command.Env, probe website.ProbeSite) (lines []any) {
	add := func(name, format string, args ...any) {
		lines = append(lines, name, strings.TrimSpace(e.Sprintf(format, args...)))
	}
	add("from", "%s: %s", probe.Site, command.Word(probe.Reach))
	// The remaining lines show the probe site's latest observation of the website. In the output, a "round" is a
	// regular check and a "checkup" is a vulnerability scan.
	observation := probe.Sighting
	if observation == nil {
		return lines
	}
	p := observation.Phases
	add("round", "%s, status %d %s", command.FormatTime(observation.At), observation.Status, observation.Address)
	add("took", "dns %d, connect %d, tls %d, wait %d, transfer %d ms",
		p.DNS.Milliseconds(), p.Connect.Milliseconds(), p.TLS.Milliseconds(), p.Wait.Milliseconds(),
		p.Transfer.Milliseconds())
	if c := observation.Certificate; c != nil {
		add("certificate", "of %s, until %s", c.Issuer, command.FormatTime(c.Until))
	}
	// e.T translates a fixed text, and e.Message an already formatted one, such as a stored error.
	for _, r := range observation.Resolutions {
		add("resolver", "%s: %s%s", cmp.Or(r.Resolver, e.T("local")), strings.Join(r.Addresses, " "),
			e.Message(r.Error))
	}
	add("browser", "%s %s", command.FormatTime(observation.BrowserPass.At), e.Message(observation.BrowserPass.Error))
	var signs []webpage.Sign
	for _, f := range observation.Findings {
		signs = append(signs, f.Sign)
	}
	// Sort the signs by weight and remove duplicates. A limit of len(signs) per kind keeps all others.
	lines = append(lines, signLines(e, webpage.MostSuspicious(signs, len(signs)))...)
	for _, file := range observation.UnreadAttachments {
		add("unread", "%s: %s", file.URL, e.Message(file.Why))
	}
	if more := observation.UnreadCount - len(observation.UnreadAttachments); more > 0 {
		add("unread", "%d more attachments", more)
	}
	// An episode is a period during which the website had findings of one kind.
	for _, episode := range observation.Episodes {
		if episode.Evidence != "" {
			add("evidence", "%s %s (%s, %s)", probe.Site, episode.Evidence, command.Word(episode.Kind),
				command.FormatTime(episode.Since))
		}
	}
	// Permit is the reference of the authorisation under which a scan ran.
	for _, c := range observation.Scans {
		add("checkup", "%s under %s: %d vulnerabilities in %d requests %s", command.FormatTime(c.At), c.Permit,
			len(c.Vulnerabilities), c.Requests, e.Message(c.Error))
		for _, vuln := range c.Vulnerabilities {
			add("  "+e.T(vuln.Grade().String()), "%s %s", titleIn(e, vuln), vuln.Path)
		}
	}
	add("next checkup", "%s",
		cmp.Or(e.Message(observation.ScanBlockedReason), command.FormatTime(observation.NextScan)))
	return append(lines, crawlLines(e, probe)...)
}

// crawlLines returns name-value pairs for the crawling scans of one probe site.
func crawlLines(e command.Env, probe website.ProbeSite) (lines []any) {
	observation := probe.Sighting
	add := func(name, format string, args ...any) {
		lines = append(lines, name, strings.TrimSpace(e.Sprintf(format, args...)))
	}
	if !observation.CrawlingSince.IsZero() {
		add("crawl", "running since %s", command.FormatTime(observation.CrawlingSince))
	}
	for _, c := range observation.Crawls {
		// A count of zero would make a scan without a result look clean.
		if c.State == crawl.Failed || c.State == crawl.Stopped {
			add("crawl", "%s %s", command.FormatTime(c.At), command.Word(c.State))
		} else {
			add("crawl", "%s %s: %d vulnerabilities on %d pages; %d requests, %d unanswered, %d withheld", command.FormatTime(c.At),
				command.Word(c.State), c.Found, c.Pages, c.Requests, c.Unanswered, c.Withheld)
		}
		if c.Error != "" {
			add("", "%s", e.Message(c.Error))
		}
		for _, vuln := range c.Vulnerabilities {
			add("  "+e.T(vuln.Grade().String()), "%s %s", titleIn(e, vuln), vuln.Path)
		}
	}
	switch {
	case observation.CrawlBlockedReason != "":
		add("next crawl", "%s", e.Message(observation.CrawlBlockedReason))
	case !observation.NextCrawl.IsZero():
		add("next crawl", "%s", command.FormatTime(observation.NextCrawl))
	case probe.Reach == website.Up:
		add("next crawl", "waiting for its turn")
	}
	return lines
}

// titleIn returns the title of a vulnerability in the language of the output.
func titleIn(e command.Env, v vulnscan.Vulnerability) string {
	if e.Lang() == "zh" {
		return cmp.Or(v.TitleZH, v.Title)
	}
	return v.Title
}

// signLines returns a name-value pair for each indication that a page is harmful or was tampered with.
func signLines(e command.Env, signs []webpage.Sign) (lines []any) {
	for _, s := range signs {
		lines = append(lines, terminal.Clean(string(s.Kind)), e.Message(s.Why)+": "+s.Subject)
	}
	return lines
}

func websiteEvidenceCommand() command.Command {
	return command.Command{
		Name: "website evidence", Args: "SITE ID [--out DIR] [--json]", Summary: "show how a page had changed",
		Help: "`fengsui website show` names SITE and ID. --out writes the source and the screenshots.\n\n    " +
			"fengsui website evidence 440106 k3qzt7m2xw4a --out case-17" + command.NodeFlagsHelp,
		Run: func(ctx context.Context, e command.Env, args []string) error {
			f := command.NewFlags(e).ForNode()
			dir := f.String("out", "", "a directory for source.txt, before.jpg and after.jpg")
			c, err := f.ParseAndDial(args, 2, 2, "a site and the ID of its evidence")
			if err != nil {
				return err
			}
			evidence, err := WebsiteEvidence.Call(ctx, c, WebsiteEvidenceInput{Site: f.Args[0], ID: f.Args[1]})
			// With --out, write the non-empty files. err keeps the first error, including that of the call above.
			for name, data := range map[string][]byte{
				"source.txt": []byte(evidence.Source),
				"before.jpg": evidence.Before,
				"after.jpg":  evidence.After,
			} {
				if *dir != "" && len(data) > 0 {
					err = cmp.Or(err, os.MkdirAll(*dir, 0o700), os.WriteFile(filepath.Join(*dir, name), data, 0o600))
				}
			}
			if err != nil {
				return err
			}
			if *f.JSON {
				return command.PrintJSON(e.Stdout, evidence)
			}
			// Change measures how much of the page was removed or altered.
			changed := f.Sprintf("structure %d%%, text %d%%, picture %d%%", evidence.Change.Structure,
				evidence.Change.Text, evidence.Change.Picture)
			lines := append([]any{
				"url", evidence.URL,
				"seen", command.FormatTime(evidence.At),
				"sm3", evidence.SM3,
				"changed", changed,
			}, signLines(e, evidence.Signs)...)
			for _, line := range evidence.Removed {
				lines = append(lines, "-", line)
			}
			for _, line := range evidence.Added {
				lines = append(lines, "+", line)
			}
			return command.PrintPairs(e.Stdout, lines...)
		},
	}
}

func websiteEvaluateCommand() command.Command {
	return command.Command{
		Name:    "website analyse",
		Args:    "URL [--json]",
		Summary: "open any URL in a sandboxed browser and report whether it is harmful",
		Help: "The verdict comes with its reasons and every request that the page made. Its server sees the " +
			"node's address.\n\n    fengsui website analyse https://example.com/" + command.NodeFlagsHelp,
		Run: func(ctx context.Context, e command.Env, args []string) error {
			f := command.NewFlags(e).ForNode()
			c, err := f.ParseAndDial(args, 1, 1, "a URL")
			if err != nil {
				return err
			}
			progress := e.Progress()
			progress.Show("opening %s …", f.Args[0])
			result, err := EvaluateURL.Call(ctx, c, api.BodyOf(URLQuery{f.Args[0]}))
			progress.Done()
			if err != nil {
				return err
			}
			if *f.JSON {
				return command.PrintJSON(e.Stdout, result)
			}
			if result.IncompleteReason != "" {
				f.Notef("analysed in part: %q\n", e.Message(result.IncompleteReason))
			}
			lines := []any{"verdict", command.Word(result.Verdict), "url", result.URL}
			lines = append(lines, signLines(e, result.Signs)...)
			if err := command.PrintPairs(e.Stdout, lines...); err != nil {
				return err
			}
			// Trace lists the requests that the page made.
			if len(result.Trace) == 0 {
				return nil
			}
			fmt.Fprintln(e.Stdout)
			return command.PrintAll(f, result.Trace, []string{"request", "status", "bytes", "url…"},
				func(s browser.Step) []any {
					return []any{s.Type, s.Status, s.Bytes, strings.TrimSpace(s.URL + " " + s.Error)}
				})
		},
	}
}

// onWebsite returns a function that calls the endpoint for the website with the given id.
func onWebsite(endpoint api.Endpoint[api.PathID, struct{}]) func(context.Context, *api.Client, string) error {
	return func(ctx context.Context, c *api.Client, id string) error {
		return endpoint.Do(ctx, c, api.PathID{ID: id})
	}
}
