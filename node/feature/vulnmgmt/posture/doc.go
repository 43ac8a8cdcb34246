// Package posture computes a site's security posture. It combines assets, vulnerabilities, alerts and tickets into one
// snapshot, and scores it with analyze/risk.
//
// A site scores the sites below from their replicated data; no site reports its own score. The only stored data are a
// census per cycle, for the trend, and the risks that users have entered.
//
//	snapshot.go              every asset with its risk marks
//	overview.go, assets.go   the score, its trend and its sites; assets by risk, and attack paths
//	exposure.go, threats.go  assets affected by a warning; past and potential threats
//	assessment.go            manually entered risks, and the report
//
// A Service is safe for concurrent use. A snapshot is immutable once built.
package posture
