/**
 * What replaces a value that stays on the node. Its `$` makes it unusable, like any value that a shell would expand.
 */
export const hiddenValue = '$hidden';

/**
 * A program of awk that runs on a node. It copies the settings of etcd from a manifest, a unit, a file of variables or
 * of configuration, or a command. A value passes only if its name is known to be harmless. Lines keep their numbers,
 * their indentation and their keys, so that a manifest with a wrong structure still has it. etcd also takes flags with
 * one dash, which get a second one here. `\047` is an apostrophe; mawk has no intervals in patterns.
 */
export const settingsFilter = String.raw`
function shown(name, value) {
  name = tolower(name); gsub(/_/, "-", name); sub(/^(--|etcd-)/, "", name)
  gsub(/["\047]/, "", value); sub(/@sha256:.*/, "", value)
  if (value == "") return value
  if (value ~ /[^][A-Za-z0-9_.:\/=,%-]/ || name ~ /pass|secret|token|user/) return "${hiddenValue}"
  if (name ~ /^(name|namespace|kind|apiversion|image|path|mountpath|(container)?port|initial-cluster(-state)?|feature-gates|etcd-servers|etcd-prefix)$/) return value
  if (name ~ /-urls$/ || (name ~ /(-dir|file)$/ && value ~ /^\//) || value ~ /^(true|false)$/) return value
  if (name == "host" && value ~ /^[0-9]+\.[0-9]+\.[0-9]+\.[0-9]+$/) return value
  if (name == "memory" && value ~ /^[0-9]+[KMGk]?i?$/) return value
  return name ~ /byte|count|time|interval|limit|duration|retention/ && value ~ /^[0-9.]+[a-z]?[a-z]?$/ ? value : "${hiddenValue}"
}
function settings(text,   count, words, at, word, name, value, found) {
  gsub(/",|\047,|"]|\["|["\047]/, " ", text); sub(/^Environment=/, "", text)
  count = split(text, words, " ")
  for (at = 1; at <= count; at++) {
    word = words[at]; if (word ~ /^-([a-z][a-z0-9]*-[a-z0-9-]+|name)(=|$)/) word = "-" word
    name = word; sub(/=.*/, "", name); value = substr(word, length(name) + 2)
    if (name !~ /^--[a-z][a-z0-9-]*$/ && (name !~ /^ETCD_[A-Z0-9_]+$/ || name == word)) continue
    if (value == "" && at < count && words[at + 1] !~ /^(-|\\|ETCD_)/) value = words[++at]
    found = found (found == "" ? "" : " ") name (value == "" && name == word ? "" : "=" shown(name, value))
  }
  return found
}
{
  sub(/\r$/, ""); sub(/(^|[ \t])#.*/, ""); sub(/[ \t]+$/, "")
  match($0, /^[ \t]*(- +)*/); start = substr($0, 1, RLENGTH); rest = substr($0, length(start) + 1)
  if (rest ~ /^(-|---|\[(Unit|Service|Install)]|(User|EnvironmentFile)=[A-Za-z0-9_.\/-]+)?$/) { print; next }
  found = settings(rest)
  if (match(rest, /^ExecStart=[A-Za-z0-9_.\/-]*/)) { print start substr(rest, 1, RLENGTH) " " found; next }
  if (!match(rest, /^"?[A-Za-z][A-Za-z0-9_.\/-]*"?:( +|$)/)) { print start (found == "" ? "${hiddenValue}" : found); next }
  key = substr(rest, 1, RLENGTH); value = substr(rest, RLENGTH + 1); name = key; gsub(/[": ]/, "", name); sub(/,$/, "", value)
  if (name == "value" && variable ~ /^ETCD_/) name = variable
  if (value !~ /^([|>][+-]?|[{[])$/) value = found == "" ? shown(name, value) : found
  variable = name == "name" ? value : ""
  print start key value
}`;
