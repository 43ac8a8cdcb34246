package casesmod

import (
	"context"
	"slices"

	"fengsui/gmcrypto/identity"
	"fengsui/node/api"
	"fengsui/node/auth/user"
	"fengsui/node/auth/user/signature"
	"fengsui/node/infra/printdoc"
	"fengsui/node/soc/cases"
	"fengsui/node/soc/cases/activeplan"
	"fengsui/node/soc/cases/casefile"
	"fengsui/node/soc/cases/render"
	"fengsui/node/soc/plan/outline"
	"fengsui/node/soc/stats"
	"fengsui/node/storage/schema"
)

// Sites lists this site and the sites below it. A site on a backup or direct route stays below its own parent.
func (m *Module) Sites() (list []stats.Site, _ error) {
	subtree, err := m.tree.Subtree()
	for _, s := range subtree.GetSites() {
		list = append(list, stats.Site{
			Code:   identity.Site(s.GetSite()),
			Parent: identity.Site(s.GetParent()),
			Name:   s.GetName(),
		})
	}
	for i, s := range list {
		assigned := m.Lineage.Document().Place(s.Code).Parent
		if slices.ContainsFunc(list, func(other stats.Site) bool { return other.Code == assigned }) {
			list[i].Parent = assigned
		}
	}
	return list, err
}

// Sign signs a statement in the name of the calling user.
func (m *Module) Sign(ctx context.Context, statement signature.Statement) (*signature.Signature, error) {
	if c := api.CallerOf(ctx); c != nil {
		return m.Users.Sign(ctx, c.Session, statement)
	}
	return nil, user.ErrNotEntitled
}

func (m *Module) signDocument(ctx context.Context, _ cases.Caller, doc cases.Document) (cases.Signature, error) {
	return render.Sign(&doc, func(statement signature.Statement) (*signature.Signature, error) {
		return m.Sign(ctx, statement)
	})
}

// verifyDocument checks that s signs doc in the role that the document names (doc.By).
func (m *Module) verifyDocument(doc cases.Document, s *cases.Signature) error {
	_, err := render.Verify(&doc, doc.By.EN, s, m.Cred.Trust)
	return err
}

// Document lays out a case document for printing, in the name of the site that sent it.
func (m *Module) Document(sent *cases.Document) *printdoc.Document {
	var from render.Sender
	sites, _ := m.Sites() // ignore the error: without its site's name, a document still shows its issuer and number
	for _, s := range sites {
		if s.Code == sent.Site {
			from.Site = s.Name
		}
	}
	if a, err := m.Users.AccountByName(sent.Who.Name); err == nil && sent.Site == m.Site {
		from.Phone = a.Phone
	}
	return render.Document(sent, from, m.Cred.Trust)
}

// SignExport signs an export with the site's key.
func (m *Module) SignExport(export *cases.Export) ([]byte, error) {
	return casefile.Seal(export, m.Signer())
}

// Study returns an outline of the site's emergency plan, which defines how cases are handled. If q asks for it, the
// result also lists the differences from a draft or from another version of the plan.
func (m *Module) Study(q outline.Query) (outline.Study, error) {
	return (&activeplan.Reader{
		Service:   m.Engine.Plans,
		Site:      m.Site,
		Documents: m.Table(schema.TableIssue), // the issued policies, which include the plan's versions
		Sealer:    m.Cred.Sealer,
		HasHolder: m.Engine.Directory.HasHolder, // reports whether anyone holds a role of the plan
	}).Study(q)
}
