// Package cloud monitors a site's cloud resources: platforms, their tenants, and the tenants' VPCs and instances.
//
// Users register tenants. The leader polls each tenant's cloud (package provider): instances go to the asset inventory,
// the audit trail becomes logs, and findings become alerts. Every VPC is a zone named tenant/vpc, so that sensors tag
// its traffic and alerts. A probe that is a separate site does the same by giving such names to the zones in its
// configuration. The Posture is computed from those tags, at this site and above.
//
// Tenants reuse the same private addresses. A packet is attributed to a VPC by its tunnel's VNI, by a public address,
// or by a network that users have assigned to that VPC alone. Otherwise it is not attributed.
//
// A Service is safe for concurrent use.
package cloud
