package searchmod

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"strings"
	"time"

	"fengsui/node/api"
	"fengsui/node/auth/audit"
	"fengsui/node/auth/user"
	"fengsui/node/infra/eventexport"
	"fengsui/node/infra/privacy"
	"fengsui/node/siem/search"
	"fengsui/node/storage/eventstore/logsql"
)

// AuditSearch records a search of raw logs, or an export of events, in the audit trail. If the site's ledger cannot
// accept writes, the entry is written later, so that the search is not blocked.
func (m *Module) AuditSearch(ctx context.Context, action string, r *api.QueryRequest) {
	where := r.Store
	if r.Scope != "" && r.Scope != "site" {
		where += ", " + r.Scope
	}
	m.Recorder.RecordSearch(ctx, audit.Search{
		Where: where,
		What:  action,
		Query: m.masking.QuoteForAudit(r.Expr), // encrypts the personal data in the query
		Why:   r.Reason,
	})
}

// hiddenFields lists the fields that a caller may neither read nor query.
func hiddenFields(c *api.Caller) []string {
	if c.HasRight(user.RightRaw) {
		return nil
	}
	return privacy.RawFields()
}

// Unmask returns events of this site with their encrypted values decrypted. It looks the events up before it writes the
// audit entry, so that the entry counts only events that were actually found.
func (m *Module) Unmask(ctx context.Context, r UnmaskRequest) (Unmasked, error) {
	out := Unmasked{Events: []api.Event{}}
	var filters []string
	for _, id := range r.Events {
		if !strings.HasPrefix(id, m.Site.String()+"/") {
			return out, api.Problemf(api.CodeRefused, "ask at the site that keeps it", "%q is not an event of %s", id,
				m.Site)
		}
		filters = append(filters, fmt.Sprintf("event.id:=%q", id))
	}
	found, err := m.runQuery(ctx, api.QueryRequest{
		Expr:     strings.Join(filters, " or "),
		Store:    r.Store,
		Deadline: search.InteractiveLimits().Deadline,
		Limit:    len(filters),
	})
	if err != nil {
		return out, err
	}
	if !found.Complete {
		return out, api.Problemf(api.CodeUnavailable, "try again", "not every node of this site has answered")
	}
	if len(found.Events) == 0 {
		return out, nil
	}
	// Unlike AuditSearch, AuditDisclosure fails if it cannot write the audit entry. Nothing is shown in that case.
	if err := m.AuditDisclosure(ctx, strings.Join(r.Events, " "),
		fmt.Sprintf("%d events of %s in clear", len(found.Events), r.Store), r.Reason); err != nil {
		return out, err
	}
	for _, e := range found.Events {
		out.Events = append(out.Events, m.Unseal(e, m.masking.Seals))
	}
	return out, nil
}

// Unseal decrypts the encrypted values in an event of this site. seals is the cipher with which sensitive values were
// encrypted.
func (m *Module) Unseal(e api.Event, seals *privacy.Seals) api.Event {
	// Never decrypt another site's event. If such an event contains this site's ciphertext, an attacker has copied it
	// there to get it decrypted.
	if site := e["fengsui.site"]; site != "" && site != m.Site.String() {
		return e
	}
	plain := make(api.Event, len(e))
	for name, text := range e {
		plain[name] = seals.OpenValue(text)
	}
	return plain
}

// exportPageRows is how many rows of an export are requested at once.
const exportPageRows = 5000

// ExportEvents checks an export request, and returns a function that writes the query's results as a file. With r.All,
// the file has all matching rows, which are fetched page by page. Otherwise it has only the first page.
func (m *Module) ExportEvents(ctx context.Context, r ExportEventsRequest) (func(io.Writer) error, error) {
	limits, _ := limitsFor(api.CallerOf(ctx))
	switch {
	case r.Count || r.Top != "" || r.Step > 0:
		return nil, api.Problemf(api.CodeBadRequest, "", "only rows can be exported to a file, not counts")
	case r.Unmasked && !api.CallerOf(ctx).HasRight(user.RightRaw):
		return nil, api.Problemf(api.CodeNotAllowed,
			"", "unmasked events require the permission %q, which none of your roles has", user.RightRaw)
	}
	r.Store = cmp.Or(r.Store, search.Alerts)
	auditAction := "taken as " + r.Format + ":"
	if r.Unmasked {
		if err := m.AuditDisclosure(ctx, r.Store, "events in clear, "+auditAction+" "+m.masking.QuoteForAudit(r.Expr),
			r.Reason); err != nil {
			return nil, err
		}
	} else {
		m.AuditSearch(ctx, auditAction, &r.QueryRequest)
	}
	if r.All {
		r.Limit = min(exportPageRows, limits.Rows)
	}
	m.resolveLabels(ctx, &r.QueryRequest, labelProbeTimeout)
	// Fetch the first page now, so that an error is reported before any of the file is written.
	firstPage, err := m.runQuery(ctx, r.QueryRequest)
	if err != nil {
		return nil, err
	}
	if r.Warn != nil {
		for _, w := range m.warnings(ctx, &r.QueryRequest, &firstPage) {
			r.Warn(w.Text)
		}
		for _, note := range firstPage.Notes {
			r.Warn(note.Text)
		}
		if rows := len(firstPage.Rows) + len(firstPage.Events); !r.All && firstPage.Matched > uint64(rows) {
			r.Warn(fmt.Sprintf("the file has only the newest %d of %d rows: --all exports them all", rows, firstPage.Matched))
		}
	}
	return func(w io.Writer) error { return m.writeExport(ctx, w, r, firstPage) }, nil
}

// writeExport writes every page that can be had, and then names the sites that did not answer in full.
func (m *Module) writeExport(ctx context.Context, w io.Writer, r ExportEventsRequest, page api.QueryResult) error {
	out, err := eventexport.New(r.Format, w)
	if err != nil {
		return err
	}
	if r.Excel && r.Format == "csv" {
		out = eventexport.NewForExcel(w, logsql.LabelField)
	}
	gaps := exportGaps{}
	// Alerts need their own paging: a query over several sites has no next page, so each site is queried separately.
	if r.Store == search.Alerts && !search.HasPipes(r.Store, r.Expr) {
		err = m.writeAlerts(ctx, out, r, page, gaps)
	} else {
		err = m.writeEvents(ctx, out, r, page, gaps)
	}
	// The file is closed after an error too, so that it does not end in the middle of a row.
	return cmp.Or(err, out.Close(), gaps.err(r.AcceptMissing))
}

func (m *Module) writeEvents(
	ctx context.Context, out eventexport.Writer, r ExportEventsRequest, page api.QueryResult, gaps exportGaps,
) error {
	seals := m.masking.Seals
	// For a caller who may not see raw data, passwords and excerpts stay hidden when values are decrypted.
	if !api.CallerOf(ctx).HasRight(user.RightRaw) {
		seals = seals.WithoutRaw()
	}
	// Parse the query to learn whether it has pipes. Expand first corrects its punctuation and widens its search terms.
	parsed, err := logsql.Parse(logsql.ExpandFor(r.Store, r.Expr).Text, time.Now(), nil)
	if err != nil {
		return err
	}
	for {
		rows := make([]map[string]string, len(page.Events))
		for i, e := range page.Events {
			switch {
			case r.Unmasked:
				rows[i] = m.Unseal(e, seals)
			case parsed.Piped:
				// Values are normally decrypted and then masked. Masking relies on field names and context, which a
				// query with pipes can change. It could therefore miss decrypted values, so here they stay encrypted.
				rows[i] = m.masking.Exports().MaskMap(e)
			default:
				rows[i] = m.masking.Exports().MaskMap(m.Unseal(e, seals))
			}
		}
		gaps.add(page.Sites...)
		if err := out.Write(rows); err != nil {
			return err
		}
		r.After = page.Next
		if !r.All || r.After == "" {
			return nil
		}
		page, err = m.NextPage(ctx, r.QueryRequest)
		if err != nil {
			return err
		}
	}
}

// NextPage requests the next page. While the caller's other queries use up the concurrency limit, it retries for about
// ten seconds.
func (m *Module) NextPage(ctx context.Context, r api.QueryRequest) (page api.QueryResult, err error) {
	for range 50 {
		page, err = m.runQuery(ctx, r)
		if api.CodeOf(err) != api.CodeBusy {
			break
		}
		select {
		case <-ctx.Done():
			return page, ctx.Err()
		case <-time.After(200 * time.Millisecond):
		}
	}
	return page, err
}
