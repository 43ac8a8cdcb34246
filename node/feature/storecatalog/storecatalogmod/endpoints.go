package storecatalogmod

import (
	"fengsui/node/api"
	"fengsui/node/auth/user"
	"fengsui/node/feature/storecatalog"
)

// ListStores lists the stored classes of data.
var ListStores = api.Endpoint[api.NoInput, []storecatalog.StoredClass]{
	Method:  "GET",
	Path:    RouteStores,
	ID:      "stores",
	Need:    user.RightViewSite,
	Summary: "Each class of data: its store, its retention, and its count by node",
}
