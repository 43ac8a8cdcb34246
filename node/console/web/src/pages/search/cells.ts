import { baseName, formatValue } from './values'

/** Reports whether a field's values are so long that they get two lines, and share their room with the summary. */
export const isLongField = (field: string) =>
  /command_line$|^url\.(original|full)$|^email\.subject$|^rule\.name$|^user_agent\.original$|^message$/.test(field)

const hostFields = /^(host\.(host)?name|observer\.hostname|winlog\.computer_name|rule\.metadata\.fengsui_host)$/
const userFields = /^user\.(target\.|effective\.)?name$/

/** Returns a function that drops the domain from a name, unless another domain has that name too. */
function dropDomains(values: string[], qualifiedName: RegExp) {
  const domainsByName = new Map<string, Set<string>>()
  for (const value of values) {
    const { name, domain } = qualifiedName.exec(value.toLowerCase())?.groups ?? {}
    if (name && domain) domainsByName.set(name, (domainsByName.get(name) ?? new Set<string>()).add(domain))
  }
  return (value: string) => {
    const name = qualifiedName.exec(value)?.groups?.name
    return name && domainsByName.get(name.toLowerCase())?.size === 1 ? name : value
  }
}

/** Drops the folder of the program with which a command begins. */
const dropProgramFolder = (command: string) =>
  command.replace(/^"[^"]*[\\/]([^"\\/]+)"|^[a-z]:\\(?:[^\\"/:]*\\)*?([^\\\s"]+\.exe)\b|^\/\S*\/(\S+)/i, '$1$2$3')

/**
 * Returns the function that writes a column's values. It leaves out what they have in common, so that a narrow column
 * shows how they differ. The whole value is in the cell's title and in the row's details.
 */
export function chooseCellFormat(field: string, values: string[]): (value: string) => string {
  const format = (value: string) => formatValue(field, value)
  const formatWithout = (qualifiedName: RegExp) => {
    const shorten = dropDomains(values.map(format), qualifiedName)
    return (value: string) => shorten(format(value))
  }
  if (hostFields.test(field)) return formatWithout(/^(?<name>[\w-]+)\.(?<domain>[\w.-]*[a-z])$/i)
  if (userFields.test(field)) return formatWithout(/^(?<domain>[^\\]+)\\(?<name>[^\\]+)$/)
  if (field.endsWith('.executable')) return (value) => format(baseName(value))
  if (field.endsWith('command_line')) return (value) => format(dropProgramFolder(value))
  return format
}
