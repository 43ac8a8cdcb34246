// Package sharing sends indicators and the lessons of incidents up the tree, and lets the sites above adopt them.
//
// A site keeps the items that it shares in an outbox. Its leader signs each change with the site's key and appends it
// to the ledger, as records of the classes intel and knowledge, which relays of any release forward without reading.
// Every site above verifies the signature itself, and keeps the newest version of each item per origin. Duplicate, late
// or reordered records are therefore harmless, and a withdrawal is just a newer version.
//
// Reports from below are candidates, which a user or a rule may adopt. Adopted indicators join the site's intelligence
// store and go down in its catalogue; adopted lessons go down in a separate policy. An adoption ends when its reports
// are withdrawn or expire. It is never sent upward as a report of the adopting site.
//
// A child can certify any site below its code, so a child and all sites below it count as one source, called a branch.
// An indicator that rests on one branch raises alerts, but triggers no automatic response.
//
// All state is in the document store. A Service is safe for concurrent use.
package sharing
