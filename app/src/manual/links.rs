//! Resolves the manual's links and anchors, so that they work both on GitHub and in the application.

use std::collections::HashSet;

/// The folders whose files are served by their name alone, so that a file can move without breaking links.
const FLAT_FOLDERS: [&str; 5] = ["docs/guides", "docs/images", "docs/operation", "docs/reference", "docs/start"];

/// Returns the URL path at which a repository file is served, or `None` if it isn't part of the manual.
pub fn url_for_path(path: &str) -> Option<String> {
    match (path, path.rsplit_once('/')) {
        ("README.md" | "docs" | "docs/README.md", _) => Some("/docs".to_owned()),
        ("CHANGELOG.md", _) => Some("/docs/changelog".to_owned()),
        (_, Some((folder, name))) if FLAT_FOLDERS.contains(&folder) => {
            Some(format!("/docs/{}", name.strip_suffix(".md").unwrap_or(name)))
        }
        _ => path.strip_prefix("docs/").map(|name| format!("/docs/{name}")),
    }
}

/// Resolves a link in the file at `from` to a URL. Returns `None` if the target isn't part of the manual.
pub fn resolve_link(link: &str, from: &str) -> Option<String> {
    if ["#", "https://", "http://", "mailto:"].iter().any(|start| link.starts_with(start)) {
        return Some(link.to_owned());
    }
    let (path, anchor) = link.find('#').map_or((link, ""), |at| link.split_at(at));
    Some(format!("{}{anchor}", url_for_path(&resolve_path(path, from)?)?))
}

/// Resolves a relative path in the file at `from` to a path from the repository's root.
pub fn resolve_path(path: &str, from: &str) -> Option<String> {
    let mut parts: Vec<&str> = from.split('/').collect();
    parts.pop();
    for part in path.split('/') {
        match part {
            "" | "." => {}
            ".." => {
                parts.pop()?;
            }
            part => parts.push(part),
        }
    }
    Some(parts.join("/"))
}

/// Returns the anchor that GitHub generates for a heading.
pub fn anchor(heading: &str) -> String {
    let letters = heading.trim().chars().flat_map(char::to_lowercase);
    let allowed = letters.filter(|letter| letter.is_alphanumeric() || "_- ".contains(*letter));
    allowed.map(|letter| if letter == ' ' { '-' } else { letter }).collect()
}

/// Adds a numeric suffix to the anchor if it's already in `taken`, and records the result there.
pub fn unique_anchor(anchor: &str, taken: &mut HashSet<String>) -> String {
    let mut unique = anchor.to_owned();
    let mut suffix = 0;
    while !taken.insert(unique.clone()) {
        suffix += 1;
        unique = format!("{anchor}-{suffix}");
    }
    unique
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn relative_links_resolve_to_manual_urls() {
        for (link, from, expected) in [
            ("rules.md#words", "docs/reference/cli.md", Some("/docs/rules#words")),
            ("./rules.md", "docs/reference/cli.md", Some("/docs/rules")),
            ("../start/concepts.md", "docs/reference/cli.md", Some("/docs/concepts")),
            ("../images/approvals.png", "docs/reference/cli.md", Some("/docs/approvals.png")),
            ("../integrations/", "docs/reference/cli.md", Some("/docs/integrations")),
            ("../integrations/tekton.yaml", "docs/reference/cli.md", Some("/docs/integrations/tekton.yaml")),
            ("docs/reference/cli.md", "CHANGELOG.md", Some("/docs/cli")),
            ("../../CHANGELOG.md", "docs/reference/cli.md", Some("/docs/changelog")),
            ("../README.md", "docs/reference/cli.md", Some("/docs")),
            ("#words", "docs/reference/cli.md", Some("#words")),
            ("https://cdevents.dev", "docs/reference/cli.md", Some("https://cdevents.dev")),
            ("../../ARCHITECTURE.md", "docs/reference/cli.md", None),
            ("../../../x", "docs/reference/cli.md", None),
        ] {
            assert_eq!(resolve_link(link, from).as_deref(), expected, "{link} in {from}");
        }
    }

    #[test]
    fn anchors_match_github() {
        for (heading, expected) in [
            ("Wait outside the queue", "wait-outside-the-queue"),
            ("countersign, the command", "countersign-the-command"),
            ("What's left? Café & co.", "whats-left-café--co"),
            ("COUNTERSIGN_URL", "countersign_url"),
            ("0.2.0 - 2026-12-22", "020---2026-12-22"),
        ] {
            assert_eq!(anchor(heading), expected);
        }
        let mut taken = HashSet::new();
        let anchors = ["a", "b", "a", "a"].map(|anchor| unique_anchor(anchor, &mut taken));
        assert_eq!(anchors, ["a", "b", "a-1", "a-2"]);
    }
}
