//! Full-text search of the manual's sections.
//!
//! Rare words score higher than common ones, headings higher than body text, and guides higher than the reference.

use super::search_terms::{self, SearchTerm, words};
use super::{DocPage, Section};

/// The words of a usual section. A longer one needs more matches for the same score.
const USUAL_SECTION_WORDS: f64 = 150.0;
/// Words in fewer sections count as about equally rare, so that a question's incidental word can't outweigh its subject.
const RARE_SECTIONS: usize = 15;
/// The page about past releases, which rarely answers a question.
const CHANGELOG: &str = "/docs/changelog";
const MAX_RESULTS: usize = 20;
const EXCERPT_WORDS: usize = 36;
const WORDS_BEFORE_MATCH: usize = 6;

/// A section that matches a query.
#[derive(Debug)]
pub struct ManualSearchHit<'a> {
    pub page: &'a DocPage,
    pub section: &'a Section,
    /// The passage with the most matches, as HTML with the matches in `<mark>`.
    pub excerpt: String,
}

/// Returns the sections that match the query, best first.
pub fn search<'a>(pages: &'a [DocPage], query: &str) -> Vec<ManualSearchHit<'a>> {
    let query = query.to_lowercase();
    let terms = search_terms::parse(&query);
    let sections = pages.iter().flat_map(|page| page.sections.iter().map(move |section| (page, section)));
    let weighed: Vec<_> =
        sections.map(|(page, section)| (page, section, term_weights(page, section, &terms))).collect();
    let rarity = |term: usize| {
        let matching_sections = weighed.iter().filter(|(.., weights)| weights[term] > 0.0).count();
        (1.0 + weighed.len() as f64 / (RARE_SECTIONS + matching_sections) as f64).ln()
    };
    let rarities: Vec<f64> = (0..terms.len()).map(rarity).collect();

    let score = |weights: &[f64]| {
        let pairs = || weights.iter().zip(&rarities);
        let matched_rarity: f64 = pairs().filter(|(weight, _)| **weight > 0.0).map(|(_, rarity)| rarity).sum();
        // Multiplying by the rarity of the matched terms favours sections that contain all terms.
        matched_rarity * pairs().map(|(weight, rarity)| weight * rarity).sum::<f64>()
    };
    let mut ranked: Vec<_> = weighed
        .iter()
        .map(|(page, section, weights)| {
            (score(weights) * page_weight(page) * likeness(&section.heading, &query), *page, *section)
        })
        .collect();
    ranked.retain(|(score, ..)| *score > 0.0);
    ranked.sort_by(|(one, ..), (other, ..)| other.total_cmp(one));
    let best = ranked.into_iter().take(MAX_RESULTS);
    best.map(|(_, page, section)| ManualSearchHit { page, section, excerpt: excerpt(&section.text, &terms) }).collect()
}

/// Favours a heading that reads like the question, fillers included, as "I can't approve" does for "why can't I approve".
fn likeness(heading: &str, query: &str) -> f64 {
    let heading = heading.to_lowercase();
    let shared = words(&heading).filter(|word| words(query).any(|other| other == *word)).count();
    1.0 + 0.3 * shared.saturating_sub(1) as f64
}

fn page_weight(page: &DocPage) -> f64 {
    if page.address == CHANGELOG {
        0.2
    } else if page.group == t!(manual.group_reference) {
        0.7
    } else {
        1.0
    }
}

/// Returns the section's relevance for each term.
fn term_weights(page: &DocPage, section: &Section, terms: &[SearchTerm<'_>]) -> Vec<f64> {
    let text = section.text.to_lowercase();
    let text = Vec::from_iter(words(&text));
    let heading = section.heading.to_lowercase();
    let title = page.title.to_lowercase();
    let title_weight = if section.level == 1 { 0.7 } else { 0.4 };
    // As in BM25, each further match adds less.
    let saturation = 0.4 + 0.8 * text.len() as f64 / USUAL_SECTION_WORDS;
    let weight = |term: &SearchTerm<'_>| {
        let best_in = |line: &str| words(line).map(|word| term.match_score(word)).fold(0.0, f64::max);
        let in_text: f64 = text.iter().map(|word| term.match_score(word)).sum();
        best_in(&heading) + title_weight * best_in(&title) + in_text / (in_text + saturation)
    };
    terms.iter().map(weight).collect()
}

fn excerpt(text: &str, terms: &[SearchTerm<'_>]) -> String {
    let is_match = |word: &str| {
        let word = word.to_lowercase();
        words(&word).any(|word| terms.iter().any(|term| term.match_score(word) > 0.0))
    };
    let all: Vec<(&str, bool)> = text.split_whitespace().map(|word| (word, is_match(word))).collect();
    let matches_after = |at: &usize| {
        all[*at..].iter().take(EXCERPT_WORDS - WORDS_BEFORE_MATCH).filter(|(_, is_match)| *is_match).count()
    };
    // Iterate in reverse, so that the earliest of equally good passages wins.
    let start = (0..all.len())
        .rev()
        .filter(|at| all[*at].1)
        .max_by_key(matches_after)
        .unwrap_or(0)
        .saturating_sub(WORDS_BEFORE_MATCH);
    let end = all.len().min(start + EXCERPT_WORDS);
    let marked = all[start..end].iter().map(|(word, is_match)| {
        let word = html_escape::encode_text(word).into_owned();
        if *is_match { format!("<mark>{word}</mark>") } else { word }
    });
    let before = (start > 0).then(|| "…".to_owned());
    let after = (end < all.len()).then(|| "…".to_owned());
    before.into_iter().chain(marked).chain(after).collect::<Vec<_>>().join(" ")
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::manual::files::PageSource;

    fn result_urls(query: &str) -> Vec<String> {
        let page =
            |path, title, text| DocPage::new(&PageSource { path, group: "", title, read: Default::default }, text);
        let pages = [
            page(
                "docs/start/policies.md",
                "Policies",
                "# Policies\n\nA policy says who approves a release.\n\n## Quorum\n\nHow many approve each release.",
            ),
            page(
                "docs/guides/break-glass.md",
                "Break-glass",
                "# Break-glass\n\nSkips policies. An emergency has no quorum.",
            ),
            page(
                "docs/reference/cli.md",
                "Command line",
                "# countersign\n\nSet `COUNTERSIGN_URL`.\n\n## Exit status\n\n10: rejected.",
            ),
        ];
        let found = search(&pages, query);
        found.iter().map(|found| format!("{}#{}", found.page.address, found.section.anchor)).collect()
    }

    #[test]
    fn most_relevant_section_ranks_first() {
        assert_eq!(result_urls("Quorum"), ["/docs/policies#quorum", "/docs/break-glass#break-glass"]);
        assert_eq!(result_urls("policies")[0], "/docs/policies#policies");
        assert_eq!(result_urls("release quorum?")[0], "/docs/policies#quorum");
        // The title in the table of contents counts for each of the page's sections.
        assert_eq!(result_urls("command line"), ["/docs/cli#countersign", "/docs/cli#exit-status"]);
        assert_eq!(result_urls("COUNTERSIGN_URL"), ["/docs/cli#countersign"]);
        assert_eq!(result_urls("rejection"), ["/docs/cli#exit-status"]);
        assert!(result_urls("").is_empty() && result_urls("?!").is_empty() && result_urls("xylophone").is_empty());
    }

    #[test]
    fn everyday_questions_find_their_guide() {
        for (question, guide) in [
            ("outside office hours", "/docs/policy-examples"),
            ("deactivate member", "/docs/people"),
            ("How do I invite my coworkers?", "/docs/people"),
            ("freeze an environment", "/docs/schedules"),
            ("I'm going on vacation", "/docs/accounts"),
            ("How do I put a database migration behind an approval?", "/docs/actions"),
            ("Can my manager approve from their phone?", "/docs/approving"),
            ("We are two. Who approves when one is sick?", "/docs/accounts"),
            ("What ports does the server need open?", "/docs/deploy"),
            ("I lost the only admin account", "/docs/troubleshooting"),
            ("What is deployed in staging right now?", "/docs/concepts"),
            ("backup and restore", "/docs/backups"),
            ("how do I migrate from GitHub environments", "/docs/move-approvals"),
            ("does it work with CircleCI", "/docs/pipelines"),
            ("which version is running in production", "/docs/concepts"),
            ("how do I call it from Python", "/docs/rest"),
            ("how do I delete a project", "/docs/concepts"),
            ("stop getting so many emails", "/docs/notifications"),
        ] {
            let hits = search(crate::manual::pages(), question);
            let first = Vec::from_iter(hits.iter().take(3).map(|hit| hit.page.address.as_str()));
            assert!(first.contains(&guide), "{question}: {first:?}");
        }
    }

    #[test]
    fn excerpt_highlights_matches_with_context() {
        let text = format!("{}Here is a <quorum>. {}", "Before it. ".repeat(40), "After it. ".repeat(40));
        let excerpt = excerpt(&text, &search_terms::parse("quorum"));
        assert!(excerpt.starts_with("… ") && excerpt.ends_with(" …"), "{excerpt}");
        assert!(excerpt.contains("Here is a <mark>&lt;quorum&gt;.</mark> After it."), "{excerpt}");
        assert_eq!(excerpt.split(' ').count(), EXCERPT_WORDS + 2);
    }
}
