//! Keeps the links of released manuals working. Each line of `moved.txt` has an old link and its new place, without
//! `/docs/`.
//!
//! The server redirects a page that was merged into another. It never sees a link's anchor, so a moved section leaves a
//! note on the page that its old link opens.

use super::{DocPage, page};

/// A link to the new place of a section.
#[derive(Debug)]
pub(crate) struct MovedSection {
    /// The old URL fragment, without `#`.
    pub anchor: &'static str,
    pub url: String,
    pub title: String,
}

fn moves() -> impl Iterator<Item = (&'static str, &'static str)> {
    include_str!("moved.txt").lines().filter_map(|line| line.split_once(' '))
}

/// Returns the old and the new URL path of each page or file that is gone.
pub fn redirects() -> impl Iterator<Item = (String, String)> {
    let whole_pages = moves().filter(|(old, _)| !old.contains('#'));
    whole_pages.map(|(old, new)| (format!("/docs/{old}"), format!("/docs/{new}")))
}

/// Returns the page that a browser ends on when it opens `/docs/{name}`.
fn page_after_redirect(name: &str) -> Option<&'static DocPage> {
    let merged_into = moves().find(|(old, _)| *old == name).map(|(_, new)| new);
    page(merged_into.unwrap_or(name))
}

impl DocPage {
    /// Returns the sections whose old links open this page.
    pub(crate) fn moved_sections(&self) -> Vec<MovedSection> {
        let to_section = |(old, new): (&'static str, &'static str)| {
            let (name, anchor) = old.split_once('#')?;
            page_after_redirect(name).filter(|opened| opened.address == self.address)?;
            Some(MovedSection { anchor, url: format!("/docs/{new}"), title: title_of(new)? })
        };
        moves().filter_map(to_section).collect()
    }
}

/// Returns `None` if the link leads nowhere.
fn title_of(link: &str) -> Option<String> {
    let Some((name, anchor)) = link.split_once('#') else { return Some(page(link)?.title.to_owned()) };
    let page = page(name)?;
    let section = page.sections.iter().find(|section| section.anchor == anchor)?;
    Some(page.title_of(section))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_move_leads_from_a_dead_link_to_a_live_one() {
        for (old, new) in moves() {
            assert!(title_of(old).is_none(), "{old} exists");
            assert!(title_of(new).is_some(), "{new} doesn't exist");
        }
    }

    #[test]
    fn links_to_a_released_manual_keep_working() {
        let mut dead = Vec::new();
        for line in include_str!("released_anchors.txt").lines() {
            let (name, anchors) = line.split_once(' ').unwrap();
            let page = page_after_redirect(name).expect(name);
            let mut ids = Vec::from_iter(page.sections.iter().map(|section| section.anchor.as_str()));
            ids.extend(page.moved_sections().iter().map(|section| section.anchor));
            dead.extend(anchors.split(' ').filter(|id| !ids.contains(id)).map(|id| format!("{name}#{id}")));
        }
        assert!(dead.is_empty(), "add these to app/src/manual/moved.txt: {dead:#?}");
    }
}
