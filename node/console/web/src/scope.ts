/** Returns the scope that selects a site alone. The site's bare code would also select all sites below it. */
export const siteOnly = (code: string | undefined) => `${code}!`
