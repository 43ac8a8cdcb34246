package wire

// Check implements Message. A QueryDown is a frame from the site that sends a query to the site that answers it.
func (d *QueryDown) Check() error {
	switch b := d.GetBody().(type) {
	case *QueryDown_Query:
		return inField("query", b.Query.Check())
	case *QueryDown_Cancel:
		return inField("cancel", b.Cancel.Check())
	}
	return malformed("body", "missing or unknown")
}

// Check implements Message. A QueryUp is a frame from the site that answers a query to the site that sent it.
func (u *QueryUp) Check() error {
	switch b := u.GetBody().(type) {
	case *QueryUp_Hello:
		return inField("hello", b.Hello.Check())
	case *QueryUp_Page:
		return inField("page", b.Page.Check())
	case *QueryUp_End:
		return inField("end", b.End.Check())
	}
	return malformed("body", "missing or unknown")
}

// Check implements Checker.
func (h *QueryHello) Check() error { return checkPositive("version", uint64(h.GetVersion())) }

// Check implements Checker. Only restricts the query to the listed sites. Figure, if set, requests an aggregation of
// the matching records.
//
// Asker is the site at which the user made the query. User and Why, the user's reason, go into the audit trail of the
// answering site. BudgetBytes limits the size of the answer, and After is the last row of the previous page. Via is set
// between the nodes of one site, and names the child site to which the query must be passed.
func (q *Query) Check() error {
	err := firstError(
		checkLen("id", q.GetId(), IDBytes),
		checkSite("asker", q.GetAsker()),
		checkText("expr", q.GetExpr(), QueryExprBytesMax),
		checkSite("scope", q.GetScope()),
		checkPositive("remaining_ms", uint64(q.GetRemainingMs())),
		checkMax("limit", int(q.GetLimit()), QueryRowsMax),
		checkPositive("budget_bytes", q.GetBudgetBytes()),
		checkSiteOrEmpty("via", q.GetVia()),
		checkText("user", q.GetUser(), NameBytesMax),
		checkText("why", q.GetWhy(), TextBytesMax),
		checkText("store", q.GetStore(), NameBytesMax),
		checkMax("only", len(q.GetOnly()), SummarySitesMax),
	)
	if q.GetAfter() != nil {
		err = firstError(err, q.After.Check())
	}
	if q.GetFigure() != nil {
		err = firstError(err, inField("figure", q.Figure.Check()))
	}
	switch {
	case err != nil:
		return err
	case int64(q.RemainingMs) > QueryTimeMax.Milliseconds():
		return malformed("remaining_ms", "%d, at most %d", q.RemainingMs, QueryTimeMax.Milliseconds())
	case q.BudgetBytes > QueryBytesMax:
		return malformed("budget_bytes", "%d, at most %d", q.BudgetBytes, QueryBytesMax)
	}
	return nil
}

// Check implements Checker. A Figure requests an aggregation: either the most frequent values of Field, or counts per
// time Step, but not both. Top limits the number of values, and Only restricts the result to the listed values.
func (f *Figure) Check() error {
	err := firstError(
		checkText("field", f.GetField(), NameBytesMax),
		checkMax("top", int(f.GetTop()), AggregateValuesMax),
		checkMax("only", len(f.GetOnly()), AggregateValuesMax),
	)
	byField := f.GetField() != ""
	byTime := f.GetStep() > 0
	if err == nil && byField == byTime {
		return malformed("step", "either a field or a step")
	}
	return err
}

// Check implements Checker. Figures is the result of an aggregation. Its values come from logs, so they may contain any
// bytes.
func (f *Figures) Check() error {
	for _, v := range f.GetValues() {
		if err := checkMax("value: bytes", len(v.GetValue()), AggregateTextBytesMax); err != nil {
			return err
		}
	}
	return firstError(checkMax("values", len(f.GetValues()), AggregateValuesMax),
		checkMax("steps", len(f.GetSteps()), AggregateStepsMax))
}

// Check implements Checker.
func (c *QueryCancel) Check() error { return checkLen("id", c.GetId(), IDBytes) }

// Check implements Checker.
func (r *Row) Check() error {
	return firstError(
		checkSite("origin", r.GetOrigin()),
		checkLen("id", r.GetId(), IDBytes),
		checkName("type", r.GetType()),
		checkMax("payload: bytes", len(r.GetPayload()), RecordPayloadBytesMax),
	)
}

// Check implements Checker. It also sanitizes a.Text in place. Holdings lists the streams of the site's own alerts,
// called lanes, and how much of each the site still holds.
func (a *SiteAnswer) Check() error {
	if a.GetCompleteness() <= 0 {
		return malformed("completeness", "missing")
	}
	return firstError(checkSite("site", a.GetSite()), sanitizeField("text", &a.Text, TextBytesMax),
		checkMax("holdings.lanes", len(a.GetHoldings().GetLanes()), HeldStreamsMax),
		checkMax("gaps", len(a.GetGaps()), StoreGapsMax), checkEach("gaps", a.GetGaps()))
}

// Check implements Checker.
func (g *StoreGap) Check() error {
	if g.GetUntil() < g.GetFrom() {
		return malformed("until", "before from")
	}
	return checkText("store", g.GetStore(), storeNameBytesMax)
}

const storeNameBytesMax = 16

// Check implements Checker. The list of sites comes with the last page.
func (p *AnswerPage) Check() error {
	err := firstError(
		checkLen("id", p.GetId(), IDBytes),
		checkMax("rows", len(p.GetRows()), PageRowsMax),
		checkEach("rows", p.GetRows()),
		checkMax("sites", len(p.GetSites()), SummarySitesMax),
		checkEach("sites", p.GetSites()),
		checkMax("state_part: bytes", len(p.GetStatePart()), PageBytesMax),
	)
	if err == nil && p.Figures != nil {
		err = inField("figures", p.Figures.Check())
	}
	if err == nil && len(p.Sites) > 0 && !p.Last {
		err = malformed("sites", "before the last page")
	}
	return err
}
