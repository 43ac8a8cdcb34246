// Package webpage detects defacement, hidden links and malicious scripts in a web page, both from its content and by
// comparison with an earlier version.
//
// Parse reduces HTML to its visible text, its structure and its references. A Lexicon finds signs of compromise in the
// result. Few signs are conclusive; most, such as a script from another domain, matter only when they are new. A
// Baseline therefore stores the known signs of a page with its text, structure and image, and is updated as the page
// goes through ordinary changes.
//
// The package fetches nothing and runs no scripts. Package node/feature/website does both, and passes the result in as
// HTML.
package webpage
