//! Parses the table in `known.txt`, which explains its own format, and finds the rules for an object or a field.

use std::collections::HashMap;
use std::sync::LazyLock;

use super::harmless::is_listed;
use super::tree::{COMPUTED, Node};
use governance::payloads::danger::{Danger, Dangers};

static TABLE: LazyLock<Table> = LazyLock::new(|| Table::new(include_str!("known.txt").lines().filter_map(parse_line)));

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Effect {
    Danger(Danger),
    Stop,
    Expires,
    Revision,
    Guards,
    Closes,
    Blocks,
    Outbound,
    Known,
    Stateless,
    Input,
    Routine,
    Variables,
}

impl Effect {
    pub fn dangers(self) -> Dangers {
        match self {
            Self::Danger(danger) => danger.into(),
            other => Dangers::when(matches!(other, Self::Stop | Self::Expires), Danger::Destroy),
        }
    }
}

#[derive(Clone, Debug)]
pub(super) struct Rule {
    pub effect: Effect,
    objects: Vec<&'static str>,
    parent: Option<String>,
    /// After [`normalize_key`], unless it's in quotes. Empty for the object itself.
    key: String,
    /// The [`letters`] that a key must have to match.
    letters: u32,
    /// Whether the rule is for all values below the key.
    pub is_for_children: bool,
    pub when: Vec<When>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum When {
    Any,
    Present,
    Set,
    Changed,
    Removed,
    Shortened,
    First,
    On,
    Off,
    Zero,
    Replaced,
    Lowered,
    Limited,
    WasOn,
    WasOff,
    TurnedOn,
    Is(&'static str),
    Was(&'static str),
    Has(&'static str),
}

/// A key as it's written and after [`normalize_key`], and its normalized parent.
#[derive(Clone, Copy)]
pub(super) struct Key<'k> {
    pub written: &'k str,
    pub normalized: &'k str,
    pub parent: &'k str,
}

/// The two sides of a value that changes. A side that is `null` is missing.
#[derive(Clone, Copy, Default)]
pub(super) struct Values<'n> {
    pub old: Option<&'n Node<'n>>,
    pub new: Option<&'n Node<'n>>,
    /// Whether the object exists already.
    pub is_existing: bool,
    /// Whether the value is an item of a list that still has items.
    pub has_siblings: bool,
    /// Whether the value is an item of a list that had none.
    pub is_first: bool,
}

impl Values<'_> {
    pub fn is_present(&self) -> bool {
        self.new.is_some_and(|node| node.text().is_some() || node.is_map() || node.has_children())
    }

    /// Whether something is gone that wasn't empty.
    pub fn is_removed(&self) -> bool {
        self.new.is_none()
            && self.old.is_some_and(|old| old.is_map() || old.text().is_some_and(|text| !text.is_empty()))
    }

    pub fn is_set(&self) -> bool {
        self.is_present() && self.new.and_then(Node::text).is_some_and(|text| !matches!(text, "" | COMPUTED))
    }
}

impl Rule {
    pub fn is_for(&self, object: &str) -> bool {
        let matches = |pattern: &str| match pattern.strip_prefix('_').and_then(|rest| rest.strip_suffix('_')) {
            Some(words) => object.match_indices(words).any(|(at, _)| {
                (at == 0 || object[..at].ends_with('_'))
                    && matches!(object.as_bytes().get(at + words.len()), None | Some(b'_'))
            }),
            None => matches_pattern(pattern, object),
        };
        self.objects.iter().any(|pattern| !pattern.starts_with('!') && matches(pattern))
            && !self.objects.iter().filter_map(|pattern| pattern.strip_prefix('!')).any(matches)
    }

    pub fn holds(&self, values: &Values<'_>) -> bool {
        let [old, new] = [values.old, values.new].map(|side| side.and_then(Node::text).unwrap_or_default());
        // Kubernetes reads YAML 1.1, in which these are booleans too.
        let is_on = |text: &str| is_listed(&["true", "yes", "on", "y"], text);
        let is_off = |text: &str| is_listed(&["false", "no", "off", "n"], text);
        let number = |text: &str| text.trim_start_matches("0x").trim_start_matches("0o").parse::<f64>().ok();
        let is_one_of = |list: &str, text: &str| {
            list.split('|').any(|listed| match listed.strip_suffix('*') {
                Some(start) => text.get(..start.len()).is_some_and(|text| text.eq_ignore_ascii_case(start)),
                None => text.eq_ignore_ascii_case(listed),
            })
        };
        self.when.iter().any(|when| match *when {
            When::Any => true,
            When::Present => values.is_present() && values.new.and_then(Node::text) != Some(""),
            When::Set => values.is_set(),
            When::Changed => values.is_existing,
            When::Removed => values.new.is_none(),
            When::Shortened => values.new.is_none() && values.has_siblings,
            When::First => values.is_first,
            When::On => is_on(new),
            When::Off => is_off(new),
            When::Zero => number(new) == Some(0.0),
            When::Replaced => !old.is_empty() && new != COMPUTED,
            When::Lowered => is_lowered(old, new),
            // A plan fills the unused numbers of a block with 0.
            When::Limited => number(new).is_some_and(|new| new > 0.0) && number(old).is_none_or(|old| old <= 0.0),
            When::WasOn => is_on(old) && !is_on(new) && new != COMPUTED,
            When::WasOff => is_off(old) && !is_off(new) && new != COMPUTED,
            When::TurnedOn => is_off(old) && is_on(new),
            When::Is(list) => is_one_of(list, new),
            When::Was(list) => is_one_of(list, old) && new != COMPUTED,
            When::Has(part) => new.contains(part) && new.matches(part).count() > old.matches(part).count(),
        })
    }

    /// Whether some new value would make the rule hold. A rule for every key says nothing about this one.
    pub fn can_hold(&self, old: Option<&Node<'_>>) -> bool {
        let needs_old_value = |when: &When| matches!(when, When::WasOn | When::WasOff | When::TurnedOn | When::Was(_));
        let removed = Values { old, ..Values::default() };
        let turned_on = Node::scalar("true".into(), false, 0..0, 0);
        self.key != "*"
            && (old.is_some_and(Node::is_unseen)
                || !self.when.iter().all(needs_old_value)
                || self.holds(&removed)
                || self.holds(&Values { new: Some(&turned_on), ..removed }))
    }

    fn is_at(&self, key: Key<'_>) -> bool {
        let is_key = match self.key.strip_prefix('"') {
            Some(quoted) => quoted.strip_suffix('"') == Some(key.written),
            None => matches_pattern(&self.key, key.normalized),
        };
        is_key && self.parent.as_ref().is_none_or(|parent| matches_pattern(parent, key.parent))
    }
}

/// Compares numbers that have the same unit, or times such as `30d` and `12h`.
fn is_lowered(old: &str, new: &str) -> bool {
    const SECONDS: [(&str, f64); 6] =
        [("s", 1.0), ("m", 60.0), ("h", 3600.0), ("d", 86400.0), ("w", 604_800.0), ("y", 31_536_000.0)];
    fn parse(text: &str) -> Option<(f64, &str)> {
        if let Some(period) = text.strip_prefix('P') {
            return parse_period(period).map(|seconds| (seconds, "s"));
        }
        let number = text.trim_end_matches(|character: char| character.is_ascii_alphabetic());
        let (amount, unit): (f64, _) = (number.parse().ok()?, &text[number.len()..]);
        let seconds = SECONDS.iter().find(|(name, _)| *name == unit);
        Some(seconds.map_or((amount, unit), |(_, seconds)| (amount * seconds, "s")))
    }
    parse(old).zip(parse(new)).is_some_and(|((old, old_unit), (new, unit))| old_unit == unit && new < old)
}

/// Returns the seconds of a period in ISO 8601 with one unit, after its `P`. Azure writes `P12W`, and `PT0S` for "off".
fn parse_period(period: &str) -> Option<f64> {
    let (period, units): (_, &[(char, f64)]) = match period.strip_prefix('T') {
        Some(time) => (time, &[('H', 3600.0), ('M', 60.0), ('S', 1.0)]),
        None => (period, &[('Y', 31_536_000.0), ('M', 2_592_000.0), ('W', 604_800.0), ('D', 86400.0)]),
    };
    units.iter().find_map(|(unit, seconds)| Some(period.strip_suffix(*unit)?.parse::<f64>().ok()? * seconds))
}

fn matches_pattern(pattern: &str, text: &str) -> bool {
    match (pattern.strip_prefix('*'), pattern.strip_suffix('*')) {
        (Some(end), None) => text.ends_with(end),
        (None, Some(start)) => text.starts_with(start),
        (Some(_), Some(_)) => text.contains(pattern.trim_matches('*')),
        (None, None) => text == pattern,
    }
}

/// Returns a bit for each lowercase letter in the text.
fn letters(text: &str) -> u32 {
    text.bytes().filter(u8::is_ascii_lowercase).fold(0, |bits, letter| bits | 1 << (letter - b'a'))
}

/// Removes case, dashes and underscores, so that `hostPath` equals `host_path`.
pub(super) fn normalize_key(key: &str) -> String {
    key.chars().filter(|character| !"-_".contains(*character)).map(|character| character.to_ascii_lowercase()).collect()
}

/// Returns the effects of the rules for an object itself.
pub(super) fn of_object(object: &str) -> impl Iterator<Item = Effect> {
    TABLE.objects.iter().filter(move |rule| rule.is_for(object)).map(|rule| rule.effect)
}

/// Returns the rules for a key of an object.
pub(super) fn at_key<'k>(object: &'k str, key: Key<'k>) -> impl Iterator<Item = &'static Rule> + 'k {
    // Most patterns have a letter that the key lacks, which is quick to see.
    let missing = !letters(key.normalized);
    let patterns = TABLE.patterns.iter().filter(move |rule| rule.letters & missing == 0);
    let rules = TABLE.by_key.get(key.normalized).into_iter().flatten().chain(patterns);
    rules.filter(move |rule| rule.is_at(key) && rule.is_for(object))
}

/// Returns the rules for the fields of a block with this normalized key.
pub(super) fn in_block<'k>(object: &'k str, key: &'k str) -> impl Iterator<Item = &'static Rule> + 'k {
    let is_inside = move |rule: &&Rule| rule.parent.as_ref().is_some_and(|parent| matches_pattern(parent, key));
    TABLE.by_key.values().flatten().chain(&TABLE.patterns).filter(is_inside).filter(move |rule| rule.is_for(object))
}

/// Whether a rule looks at the siblings of this object's fields.
pub(super) fn has_markers(object: &str) -> bool {
    TABLE.markers.iter().any(|rule| rule.is_for(object))
}

#[derive(Default)]
struct Table {
    objects: Vec<Rule>,
    by_key: HashMap<String, Vec<Rule>>,
    /// The rules whose key has a `*`.
    patterns: Vec<Rule>,
    markers: Vec<Rule>,
}

impl Table {
    fn new(lines: impl Iterator<Item = Vec<Rule>>) -> Self {
        let mut table = Self::default();
        for rule in lines.flatten() {
            table.markers.extend(matches!(rule.effect, Effect::Blocks | Effect::Outbound).then(|| rule.clone()));
            match rule.key.as_str() {
                "" => &mut table.objects,
                key if key.contains('*') => &mut table.patterns,
                key => table.by_key.entry(normalize_key(key.trim_matches('"'))).or_default(),
            }
            .push(rule);
        }
        table
    }
}

/// Returns a rule for each field. `None` if the line is a comment or invalid.
fn parse_line(line: &'static str) -> Option<Vec<Rule>> {
    let [effect, objects, fields, when] = Vec::from_iter(line.split_whitespace())[..] else { return None };
    let effect = match effect {
        "stop" => Effect::Stop,
        "expires" => Effect::Expires,
        "variables" => Effect::Variables,
        "revision" => Effect::Revision,
        "guards" => Effect::Guards,
        "closes" => Effect::Closes,
        "blocks" => Effect::Blocks,
        "outbound" => Effect::Outbound,
        "known" => Effect::Known,
        "stateless" => Effect::Stateless,
        "input" => Effect::Input,
        "routine" => Effect::Routine,
        danger => Effect::Danger(danger.parse().ok()?),
    };
    let when: Vec<When> = when.split(',').map(parse_when).collect::<Option<_>>()?;
    let rule = |field: &str| {
        let (field, is_for_children) = field.strip_suffix(".*").map_or((field, false), |field| (field, true));
        // The key of a label or an annotation has dots of its own.
        let is_label = field.contains('/') || field.ends_with('*') && field.contains('.');
        let (parent, key) = match field.split_once('.').filter(|_| !is_label) {
            Some((parent, key)) => (Some(normalize_key(parent)), key),
            None => (None, field),
        };
        let key = if key.starts_with('"') { key.to_owned() } else { normalize_key(key) };
        let letters = letters(&key);
        Rule {
            effect,
            objects: objects.split(',').collect(),
            parent,
            key,
            letters,
            is_for_children,
            when: when.clone(),
        }
    };
    Some(fields.split(',').map(rule).collect())
}

fn parse_when(text: &'static str) -> Option<When> {
    Some(match text.split_once(':').unwrap_or((text, "")) {
        ("any", _) => When::Any,
        ("present", _) => When::Present,
        ("set", _) => When::Set,
        ("changed", _) => When::Changed,
        ("removed", _) => When::Removed,
        ("shortened", _) => When::Shortened,
        ("first", _) => When::First,
        ("on", _) => When::On,
        ("off", _) => When::Off,
        ("zero", _) => When::Zero,
        ("replaced", _) => When::Replaced,
        ("limited", _) => When::Limited,
        ("lowered", _) => When::Lowered,
        ("was-on", _) => When::WasOn,
        ("was-off", _) => When::WasOff,
        ("turned-on", _) => When::TurnedOn,
        ("is", list) => When::Is(list),
        ("was", list) => When::Was(list),
        ("has", part) => When::Has(part),
        _ => return None,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_line_of_the_table_is_a_rule_that_can_hold() {
        for line in include_str!("known.txt").lines().filter(|line| !line.is_empty() && !line.starts_with('#')) {
            for rule in parse_line(line).unwrap_or_else(|| panic!("not a rule: {line}")) {
                let is_general = matches!(rule.when[..], [When::Any | When::Set | When::Present | When::Removed]);
                assert!(is_general || !rule.is_for_children && !rule.key.is_empty(), "needs a single value: {line}");
            }
        }
    }
}
