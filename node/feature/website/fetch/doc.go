// Package fetch makes HTTP requests to websites and DNS queries to their resolvers, and treats both as hostile.
//
// A response is limited in time, in size (after decompression) and in the number of redirects. Every connection passes
// one address guard after name resolution, whether its target came from a user, a redirect or a page in the browser.
// Public addresses are allowed; internal ones are allowed only for the monitored website itself.
//
// An invalid certificate is reported, but the page is still read, because requests never contain secrets.
package fetch
