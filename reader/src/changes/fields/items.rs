//! Lists the changed items of a list of scalars. `NAME=value`, `--name=value` and `--name value` are settings, so an
//! old and a new item with the same name are one change.

use std::collections::{BTreeMap, HashSet, VecDeque};

use super::super::harmless::{is_setting_name, may_hold_secrets};
use super::super::model::{FieldRank, FieldValue};
use super::super::tree::Node;
use super::listing::describe_value;
use super::names::Step;
use super::{Comparison, Context, Finding, Pair, secrets_in};
use governance::payloads::danger::Dangers;

/// The endings of keys whose items are variables or arguments, after `normalize_key`.
const SETTINGS_KEYS: [&str; 10] =
    ["env", "environment", "args", "arguments", "command", "entrypoint", "flags", "options", "opts", "labels"];

/// Whether there is an item, and each is a line of text that holds no document.
pub(super) fn is_one_line(old: Option<&Node<'_>>, new: Option<&Node<'_>>) -> bool {
    let is_line = |item: &Node<'_>| item.text().is_some_and(|text| !text.starts_with('{') && !text.contains('\n'));
    old.or(new).is_some() && old.into_iter().chain(new).all(is_line)
}

/// An item that only one of the lists has.
struct Item<'n, 'a> {
    node: &'n Node<'a>,
    finding: Finding,
    /// The setting's value. `None` for a switch such as `--verbose`, and for an item without a name.
    value: Option<&'n str>,
}

impl Comparison<'_> {
    /// `changed` has items of the old and the new list in `lists`.
    pub(super) fn list_items<'n, 'a>(
        &mut self,
        changed: Vec<(Pair<'n, 'a>, Finding)>,
        lists: [&'n [Node<'a>]; 2],
        context: Context<'_>,
    ) {
        let mut settings: BTreeMap<&str, [VecDeque<Item<'n, 'a>>; 2]> = BTreeMap::new();
        let mut private: [VecDeque<Item<'n, 'a>>; 2] = Default::default();
        let changed_nodes: HashSet<_> =
            changed.iter().flat_map(|((old, new), _)| old.iter().chain(new)).map(|node| address(node)).collect();
        let has_names = !context.may_hold_secrets && context.secret_list.is_none();
        for ((old, new), finding) in changed {
            let sides = [old, new].into_iter().enumerate().filter_map(|(side, node)| Some((side, node?)));
            let mut unnamed = [None, None];
            for (side, node) in sides {
                let list = lists[side];
                let index = list.partition_point(|other| address(other) < address(node));
                let setting = if has_names { read_setting(list, index, context) } else { None };
                match setting {
                    // The item after it has its value, and names it.
                    Some((_, None))
                        if finding.dangers.is_empty()
                            && is_value_of_option(list, index + 1)
                            && changed_nodes.contains(&address(&list[index + 1])) => {}
                    Some((name, value)) => {
                        settings.entry(name).or_default()[side].push_back(Item { node, finding, value })
                    }
                    None => unnamed[side] = Some(node),
                }
            }
            let is_private =
                |node| !matches!(describe_value(node, context, finding.dangers, false), FieldValue::Harmless(_));
            match unnamed {
                [None, None] => {}
                [Some(node), None] if is_private(node) => private[0].push_back(Item { node, finding, value: None }),
                [None, Some(node)] if is_private(node) => private[1].push_back(Item { node, finding, value: None }),
                [old, new] => {
                    self.list(old, new, context, finding);
                }
            }
        }
        for (name, sides) in settings {
            for (old, new, finding) in pair_in_order(sides) {
                self.list_setting(name, old, new, context, finding);
            }
        }
        // "ports changed" says as much as "added an item to ports, removed an item from ports".
        for (old, new, finding) in pair_in_order(private) {
            self.list(old.map(|item| item.node), new.map(|item| item.node), context, finding);
        }
    }

    fn list_setting(
        &mut self,
        name: &str,
        old: Option<Item<'_, '_>>,
        new: Option<Item<'_, '_>>,
        context: Context<'_>,
        finding: Finding,
    ) {
        if old.iter().chain(&new).all(|item| item.value.is_none()) {
            self.list_by_name(name, old.map(|item| item.node), new.map(|item| item.node), context, finding);
            return;
        }
        let [old, new] = [old, new].map(|item| item.map(|item| value_node(&item, context)));
        self.steps.push(Step::new(name, true));
        let context = Context {
            name,
            name_depth: self.steps.len(),
            is_item: false,
            may_hold_secrets: may_hold_secrets(name),
            ..context
        };
        self.list(old.as_ref(), new.as_ref(), context, finding);
        self.steps.pop();
    }
}

/// The items of a list lie in order, so an item's address gives its index.
fn address(node: &Node<'_>) -> usize {
    std::ptr::from_ref(node).addr()
}

type ItemPair<'n, 'a> = (Option<Item<'n, 'a>>, Option<Item<'n, 'a>>, Finding);

/// A pair has the dangers of both of its items.
fn pair_in_order<'n, 'a>([mut old, mut new]: [VecDeque<Item<'n, 'a>>; 2]) -> impl Iterator<Item = ItemPair<'n, 'a>> {
    std::iter::from_fn(move || {
        let old = old.pop_front();
        let new = new.pop_front();
        let mut finding = new.as_ref().or(old.as_ref())?.finding;
        finding.dangers |= old.as_ref().map_or(Dangers::NONE, |old| old.finding.dangers);
        if old.is_some() && new.is_some() {
            finding.rank = finding.rank.min(FieldRank::Value);
        }
        Some((old, new, finding))
    })
}

/// Returns the name and the value of an item that is a variable, an option or an option's value.
fn read_setting<'n>(list: &'n [Node<'_>], index: usize, context: Context<'_>) -> Option<(&'n str, Option<&'n str>)> {
    let item = list.get(index)?;
    let text = item.text()?;
    let holds_settings = SETTINGS_KEYS.iter().any(|ending| context.key.ends_with(ending));
    // A secret can contain `=`, too, and Base64 ends with it.
    let follows_secret_option = is_value_of_option(list, index) && list[index - 1].text().is_some_and(may_hold_secrets);
    let is_padded = !text.starts_with("--") && !text.trim_end_matches('=').contains('=');
    let can_be_secret = item.is_secret || follows_secret_option || is_padded;
    let setting = match text.split_once('=') {
        Some((name, value))
            if !can_be_secret && (holds_settings || name.starts_with("--")) && is_setting_name(name) =>
        {
            (name, Some(value))
        }
        _ if is_value_of_option(list, index) => (list[index - 1].text()?, Some(text)),
        _ if is_option(item) => (text, None),
        _ => return None,
    };
    let reveals_secret = secrets_in(text, context.written_key).iter().any(|secret| setting.0.contains(secret));
    (!reveals_secret).then_some(setting)
}

/// `-pletmein` is an option with its value, so a single dash takes only one letter.
fn is_option(item: &Node<'_>) -> bool {
    let has_form = |text: &str| text.starts_with("--") || text.starts_with('-') && text.len() == 2;
    !item.is_secret && item.text().is_some_and(|text| has_form(text) && is_setting_name(text))
}

fn is_value_of_option(list: &[Node<'_>], index: usize) -> bool {
    let is_value = list.get(index).and_then(Node::text).is_some_and(|text| !text.starts_with('-'));
    is_value && index > 0 && is_option(&list[index - 1])
}

/// Returns the value of a setting as a node of its own. A switch is `true`.
fn value_node<'n>(item: &Item<'n, '_>, context: Context<'_>) -> Node<'n> {
    let Item { node, value, .. } = item;
    let has_secret = node.text().is_some_and(|text| !secrets_in(text, context.written_key).is_empty());
    let mut value = Node::scalar(value.unwrap_or("true").into(), true, node.span.clone(), node.line);
    value.is_secret = node.is_secret || has_secret;
    value
}
