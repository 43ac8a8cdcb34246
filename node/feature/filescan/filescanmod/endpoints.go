package filescanmod

import (
	"fengsui/node/api"
	"fengsui/node/auth/user"
	"fengsui/node/feature/filescan"
)

// ListSamples lists analysed files.
var ListSamples = api.Endpoint[filescan.Filter, filescan.Page]{
	Method:  "GET",
	Path:    RouteSamples,
	ID:      "specimens",
	Need:    user.RightAlerts,
	Summary: "Files that were judged at this site",
}

// GetSampleInput is the input of [GetSample].
type GetSampleInput struct {
	// Digest is the file's SHA-256, or a prefix that matches only one file.
	Digest string `path:"sha256" maxLength:"64" doc:"or a beginning that only one has"`
}

// GetSample returns the report for one file.
var GetSample = api.Endpoint[GetSampleInput, filescan.File]{
	Method:  "GET",
	Path:    RouteSample,
	ID:      "specimen",
	Need:    user.RightAlerts,
	Summary: "A file's verdict, its reasons, and where it was seen",
}

// AnalyzeSample submits a file for analysis. BodyMax allows for the base64 encoding of the file. AnyNames accepts a
// file name with control characters, which a malware sample may have.
var AnalyzeSample = api.Endpoint[api.Body[SampleUpload], filescan.File]{
	Method:      "POST",
	Path:        RouteSamples,
	ID:          "judge-specimen",
	Need:        user.RightTriage,
	Audited:     true,
	LongRunning: true,
	BodyMax:     filescan.BytesMax * 3 / 2,
	AnyNames:    true,
	Summary:     "Have a file judged",
}
