package issue

import (
	"fengsui/cascade/blob"
	"fengsui/cascade/wire"
	"fengsui/federation/topology"
	"fengsui/gmcrypto/identity"
)

// About is the earlier name of [DescribeCommit].
//
// Deprecated: Use [DescribeCommit].
func About(body, value []byte) (object, detail string, code wire.Code) {
	return DescribeCommit(body, value)
}

// AboutLocal is the earlier name of [DescribeLocal].
//
// Deprecated: Use [DescribeLocal].
func AboutLocal(kind uint16, body []byte) (object, detail string) {
	return DescribeLocal(kind, body)
}

// Dossier is the earlier name of [DocumentInfo].
//
// Deprecated: Use [DocumentInfo].
type Dossier = DocumentInfo

// Meant is the earlier name of [AppliesTo].
//
// Deprecated: Use [AppliesTo].
func Meant(tree *topology.Lineage, d *wire.Document, site identity.Site) bool {
	return AppliesTo(tree, d, site)
}

// Again is the earlier name of [ReissueDraft].
//
// Deprecated: Use [ReissueDraft].
func Again(d *wire.Document, body []byte) Draft {
	return ReissueDraft(d, body)
}

// Dossier is the earlier name of [Store.DocumentInfo].
//
// Deprecated: Use [Store.DocumentInfo].
func (s Store) Dossier(key Key) (d *DocumentInfo, err error) {
	return s.DocumentInfo(key)
}

// Kept is the earlier name of [Store.FindBody].
//
// Deprecated: Use [Store.FindBody].
func (s Store) Kept(ref blob.Ref) (body []byte) {
	return s.FindBody(ref)
}

// Standings is the earlier name of [Store.EvaluateTerms].
//
// Deprecated: Use [Store.EvaluateTerms].
func (s Store) Standings(at Place, wanted func(kind string) bool) (all []Standing, err error) {
	return s.EvaluateTerms(at, wanted)
}
