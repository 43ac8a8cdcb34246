// Package retrohunt runs a Sigma rule or an indicator over the stored events of this site and the sites below.
//
// It needs nothing of a site below but ordinary searches, so it works with sites of every release. A Target gives a
// search that finds every event that may match. Run counts these candidates at all sites at once, fetches them site by
// site, and checks them with the code that matches live events. For an indicator, package past searches the sites that
// have candidates. Nothing is stored, and no alert is raised.
package retrohunt
