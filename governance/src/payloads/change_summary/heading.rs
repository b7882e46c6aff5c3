//! Names a summary's first changes in one line, for pages: "1.0.0 → 1.1.0, TIMEOUT 30 → 3".
//!
//! Lists have only the stored summary, whose texts are all that is left of its changes. So this module reads them.
//!
//! The heading names up to two changes, and each further one gets a line below it. If there are dangers, the heading
//! counts the changes instead, and the dangers come first.

use super::{ChangeSummary, PayloadFormat, SummaryLine};
use crate::payloads::danger::Doubt;
use crate::support::letters::capital;

const MAX_NAMED_CHANGES: usize = 2;
/// A longer change stays in the list below the heading.
const MAX_CHANGE_CHARS: usize = 70;

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Heading {
    pub text: String,
    /// The lines that the text stands for, and that a list below it can leave out.
    pub lines: Vec<SummaryLine>,
    /// The object whose fields the text names: "Deployment api".
    pub object: Option<String>,
}

/// One change in a heading.
enum Part<'a> {
    Version(String),
    Field { object: Option<&'a str>, change: &'a str },
    Object { verb: &'static str, name: &'a str },
}

impl ChangeSummary {
    /// Returns the old and the new version, if the headline starts with them.
    pub fn version(&self) -> Option<(&str, &str)> {
        let (from, to) = self.version_text()?.split_once(" → ")?;
        Some((from.rsplit(' ').next()?, to))
    }

    /// Returns the start of such a headline: "1.0 → 1.1", or "redis 7.2 → 7.4" if the payload has several images.
    pub fn version_text(&self) -> Option<&str> {
        let arrow = self.headline.find(" → ")?;
        let end = [", ", ". "].iter().filter_map(|separator| self.headline[arrow..].find(separator)).min();
        Some(end.map_or(&self.headline, |end| &self.headline[..arrow + end]))
    }

    /// Names up to two changes, and counts the rest. Keeps the headline's counts if there are dangers, which need their
    /// labels, and if a part of the payload wasn't read.
    pub fn heading(&self) -> Heading {
        let counts = Heading { text: self.headline.clone(), ..Heading::default() };
        let is_partly_read = self.headline.ends_with(&t!(summaries.partly_read, counts = ""));
        if !self.dangers.is_empty() || self.counts.destroy > 0 || is_partly_read {
            return counts;
        }
        let first = self.lines.iter().take(MAX_NAMED_CHANGES).enumerate();
        let parts = Vec::from_iter(first.map_while(|(index, line)| self.part(line, index == 0)));
        let (named, others) = self.lines.split_at(parts.len());
        let rest = self.more + others.iter().map(|line| line.count).sum::<usize>();
        // Without the current version, the first of many objects can be those that stay the same.
        let is_arbitrary = rest > 0 && (self.counts.apply > 0 || self.doubt == Some(Doubt::NoBefore));
        if parts.is_empty() || is_arbitrary {
            return counts;
        }
        if let ([Part::Version(_)], 0) = (&parts[..], rest) {
            // The headline knows whether anything else changed.
            return Heading { lines: named.to_vec(), ..counts };
        }
        let (first, object) = join(&parts);
        let text = if rest == 0 { first } else { t!(comparison.and_more, first, count = rest) };
        Heading { text, lines: named.to_vec(), object: object.map(str::to_owned) }
    }

    /// Returns `None` if the line isn't one short change.
    fn part<'a>(&self, line: &'a SummaryLine, is_first: bool) -> Option<Part<'a>> {
        if is_first && let Some(text) = self.version_text() {
            return Some(Part::Version(text.to_owned()));
        }
        let verbs = [
            (t!(summaries.create, name = ""), t!(heading.adds)),
            (t!(summaries.apply, name = ""), t!(heading.applies)),
        ];
        let is_short = |text: &str| text.chars().count() <= MAX_CHANGE_CHARS;
        let Some(change) = line.fields(self.format) else {
            let (verb, name) = verbs.iter().find_map(|(start, verb)| Some((*verb, line.text.strip_prefix(start)?)))?;
            return is_short(name).then_some(Part::Object { verb, name });
        };
        // Between two states, a line with a higher count has one change in several places.
        let is_one_change = line.count == 1 || self.format.describes_state();
        let is_only_counted = change == t!(summaries.unnamed_changes, count = line.count);
        let object = line.text.split_once(": ").map(|(object, _)| object);
        let object = if self.format == PayloadFormat::Values { None } else { object };
        (is_one_change && !is_only_counted && is_short(change)).then_some(Part::Field { object, change })
    }
}

/// Returns the text, and the object that it leaves out. Fields of two different objects each have theirs in the text.
fn join<'a>(parts: &[Part<'a>]) -> (String, Option<&'a str>) {
    let object_of = |part: &Part<'a>| if let Part::Field { object, .. } = part { *object } else { None };
    let mut objects = Vec::from_iter(parts.iter().filter_map(object_of));
    objects.dedup();
    let shared = if objects.len() == 1 { objects.pop() } else { None };
    let mut texts = Vec::new();
    for part in parts {
        texts.push(match (part, &parts[0]) {
            (Part::Version(text), _) => text.clone(),
            (Part::Field { object: Some(names), change }, _) if shared.is_none() => {
                t!(summaries.several_objects, names, changes = change)
            }
            (Part::Field { change, .. }, _) => (*change).to_owned(),
            (Part::Object { verb, name }, _) if texts.is_empty() => format!("{} {name}", capital(verb)),
            (Part::Object { verb, name }, Part::Object { verb: first, .. }) if verb == first => (*name).to_owned(),
            (Part::Object { verb, name }, _) => format!("{verb} {name}"),
        });
    }
    (texts.join(", "), shared)
}
