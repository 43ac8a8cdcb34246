package datasecmod

import (
	"fengsui/analyze/dataclass"
	"fengsui/node/api"
	"fengsui/node/auth/user"
	"fengsui/node/feature/datasec"
	"fengsui/node/soc/triage"
)

// DataPostureInput is the input of [DataPosture].
type DataPostureInput struct {
	// Scope is a site code, and includes the sites below it unless it ends in "!".
	Scope triage.Scope `query:"scope" pattern:"^[0-9]{6,12}!?$"`
	Days  int          `query:"days" format:"days" default:"7" minimum:"1" maximum:"180" doc:"how far back alerts count"`
}

// DataPosture returns the data security summary of a scope, with the alerts of the given number of days.
var DataPosture = api.Endpoint[DataPostureInput, datasec.Posture]{
	Method:  "GET",
	Path:    RouteDataPosture,
	ID:      "data-posture",
	Need:    user.RightAlerts,
	Summary: "Data assets, weaknesses of APIs and alerts about data, here and below",
}

// DataClasses lists the data classes in force.
var DataClasses = api.Endpoint[api.NoInput, []dataclass.Class]{
	Method:  "GET",
	Path:    RouteDataClasses,
	ID:      "data-classes",
	Need:    user.RightAlerts,
	Summary: "The classes of data that are in force",
}

// DataSources lists the site's data sources.
var DataSources = api.Endpoint[api.NoInput, []datasec.Source]{
	Method:  "GET",
	Path:    RouteDataSources,
	ID:      "data-sources",
	Need:    user.RightAlerts,
	Summary: "Databases, shares and APIs of this site",
}

// SaveDataSource adds or updates a data source.
var SaveDataSource = api.Endpoint[api.Body[datasec.Source], struct{}]{
	Method:  "POST",
	Path:    RouteDataSources,
	ID:      "save-data-source",
	Need:    user.RightTriage,
	Summary: "Add a source of data, or change one",
}

// IDInput is the input of [RemoveDataSource] and of similar endpoints.
type IDInput struct {
	ID string `path:"id" maxLength:"64"`
}

// RemoveDataSource removes a data source and its findings.
var RemoveDataSource = api.Endpoint[IDInput, struct{}]{
	Method:  "DELETE",
	Path:    RouteDataSource,
	ID:      "remove-data-source",
	Need:    user.RightTriage,
	Summary: "Forget a source and what was found in it",
}

// ScanDataSource starts a scan of the named data source.
var ScanDataSource = api.Endpoint[IDInput, struct{}]{
	Method:  "POST",
	Path:    RouteDataSearch,
	ID:      "search-data-source",
	Need:    user.RightTriage,
	Summary: "Have a source searched now",
}

// DataAssets lists the site's data assets that match the filter.
var DataAssets = api.Endpoint[datasec.Filter, datasec.Listing]{
	Method:  "GET",
	Path:    RouteDataAssets,
	ID:      "data-assets",
	Need:    user.RightAlerts,
	Summary: "Tables, files and endpoints of this site, with class and grade",
}

// DataAsset returns a data asset with its fields.
var DataAsset = api.Endpoint[IDInput, datasec.Asset]{
	Method:  "GET",
	Path:    RouteDataAsset,
	ID:      "data-asset",
	Need:    user.RightAlerts,
	Summary: "One data asset with its fields",
}

// CorrectData corrects the class or the sensitivity grade of a data asset or field.
var CorrectData = api.Endpoint[api.Body[datasec.Correction], struct{}]{
	Method:  "POST",
	Path:    RouteDataCorrections,
	ID:      "correct-data",
	Need:    user.RightTriage,
	Summary: "Correct a class or a grade",
}

// WithdrawDataCorrection deletes a correction.
var WithdrawDataCorrection = api.Endpoint[IDInput, struct{}]{
	Method:  "DELETE",
	Path:    RouteDataCorrection,
	ID:      "withdraw-data-correction",
	Need:    user.RightTriage,
	Summary: "Take a correction back",
}
