//! Applies the [`known`] rules to objects and fields, and works out in which direction access changes.

use std::net::IpAddr;

use super::known::{self, Effect, Key, Values, When, normalize_key};
use super::model::ChangeAction;
use super::tree::Node;
use governance::payloads::danger::Danger::{Destroy, Exposure, Privilege};
use governance::payloads::danger::Dangers;

/// The traits of an object's kind that decide the dangers of its fields.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct ObjectKind<'k> {
    /// A Kubernetes kind or a type of Terraform resource. Empty for other documents.
    name: &'k str,
    /// The dangers of any change to the object, except to its labels.
    inherent: Dangers,
    /// Whether a change that has no known danger is routine.
    pub is_known: bool,
    pub is_revision: bool,
    /// Whether removing the object exposes something.
    guards: bool,
    has_markers: bool,
    /// Whether the object is a Service whose ports are reachable from outside of the cluster.
    is_public_service: bool,
}

impl<'k> ObjectKind<'k> {
    pub fn from_kubernetes(name: &'k str) -> Self {
        let mut kind = Self { name, ..Self::default() };
        for effect in known::of_object(name) {
            kind.inherent |= effect.dangers();
            kind.is_known = true;
            kind.is_revision |= effect == Effect::Revision;
            kind.guards |= effect == Effect::Guards;
        }
        kind
    }

    /// Adds what the object's unchanged fields say about it.
    pub fn with_manifest(self, manifest: &Node<'_>) -> Self {
        let service_type = manifest.get("spec").and_then(|spec| spec.text_of("type"));
        // The group of a custom resource has a dot.
        let is_built_in = manifest.text_of("apiVersion").is_some_and(|version| !version.contains('.'));
        Self {
            is_public_service: matches!(service_type, Some("LoadBalancer" | "NodePort")),
            is_known: self.is_known || is_built_in && !self.name.is_empty(),
            ..self
        }
    }

    /// A plan says what happens to each resource, so every type is known.
    pub fn from_terraform(name: &'k str) -> Self {
        Self { is_known: true, has_markers: known::has_markers(name), ..Self::from_kubernetes(name) }
    }

    pub fn name(self) -> &'k str {
        self.name
    }

    /// Returns the dangers of the action itself. `values` are the object's, before a removal and after anything else.
    pub fn action_dangers(self, action: ChangeAction, values: Option<&Node<'_>>) -> Dangers {
        let marker = values.and_then(|values| self.marker(values));
        let when_added = if marker.is_some() { without_exposure(self.inherent) } else { self.inherent };
        match action {
            // A removed IAM policy can be one that denies.
            ChangeAction::Destroy => {
                Dangers::from(Destroy)
                    | self.inherent & Privilege.into()
                    | Dangers::when(self.guards || marker == Some(Effect::Blocks), Exposure)
            }
            ChangeAction::Replace => self.inherent | Dangers::when(!self.is_revision, Destroy),
            ChangeAction::Create | ChangeAction::Apply => when_added,
            _ => Dangers::NONE,
        }
    }

    /// Returns [`Effect::Blocks`] or [`Effect::Outbound`] if a field of this map says so.
    fn marker(self, map: &Node<'_>) -> Option<Effect> {
        map.entries().iter().filter(|_| self.has_markers).find_map(|(written, node)| {
            let (normalized, values) = (&normalize_key(written), Values { new: Some(node), ..Values::default() });
            let mut rules = known::at_key(self.name, Key { written, normalized, parent: "" });
            let is_marker = |effect| matches!(effect, Effect::Blocks | Effect::Outbound);
            rules.find(|rule| is_marker(rule.effect) && !node.is_null() && rule.holds(&values)).map(|rule| rule.effect)
        })
    }
}

/// Returns the dangers that a field of an existing object can have, if a plan doesn't show its new value.
pub(super) fn unseen_dangers(kind: ObjectKind<'_>, key: Key<'_>, old: Option<&Node<'_>>) -> Dangers {
    // It only repeats `input`, which the plan shows.
    if kind.name == "terraform_data" && key.written == "output" {
        return Dangers::NONE;
    }

    let mut dangers = Dangers::NONE;
    for rule in known::at_key(kind.name, key).filter(|rule| rule.can_hold(old)) {
        dangers |= rule.effect.dangers();
    }

    // The value can be a whole block.
    if old.is_none_or(|old| old.text().is_none() || old.is_unseen()) {
        known::in_block(kind.name, key.normalized).for_each(|rule| dangers |= rule.effect.dangers());
    }
    for item in old.into_iter().flat_map(Node::items).filter(|item| item.is_map()) {
        dangers |= unseen_dangers(kind, key, Some(item));
    }
    for (written, child) in old.into_iter().flat_map(Node::entries) {
        let inner = Key { written, normalized: &normalize_key(written), parent: key.normalized };
        dangers |= unseen_dangers(kind, inner, Some(child));
    }
    dangers
}

pub(super) fn without_exposure(dangers: Dangers) -> Dangers {
    dangers.iter().filter(|danger| *danger != Exposure).collect()
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum Direction {
    /// Each field decides for itself.
    #[default]
    Unknown,
    Closes,
    Opens,
}

/// The dangers and traits that a field inherits from its parent keys.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Scope {
    /// The dangers of any change below these keys, and of any value there that is present, set or removed.
    inherent: Dangers,
    when_present: Dangers,
    when_set: Dangers,
    when_removed: Dangers,
    direction: Direction,
    pub is_label: bool,
    /// Whether the field is input for another tool.
    pub is_input: bool,
    /// Whether the key holds a container's variables, and whether the field belongs to one of them.
    holds_variables: bool,
    is_variable: bool,
    /// Whether the field says where a variable's value comes from.
    is_source: bool,
    is_metadata: bool,
    is_traffic_rule: bool,
    /// Whether the field belongs to an `ingress` or `egress` rule that is removed as a whole.
    is_removed_rule: bool,
}

impl Scope {
    /// Returns the dangers that a new value has here.
    pub const fn when_set(self) -> Dangers {
        self.when_set
    }

    pub fn below_key(mut self, kind: ObjectKind<'_>, key: Key<'_>) -> Self {
        for rule in known::at_key(kind.name, key).filter(|rule| rule.is_for_children || rule.effect == Effect::Input) {
            self.is_input |= rule.effect == Effect::Input;
            *match rule.when[..] {
                [When::Present] => &mut self.when_present,
                [When::Set] => &mut self.when_set,
                [When::Removed] => &mut self.when_removed,
                _ => &mut self.inherent,
            } |= rule.effect.dangers();
        }
        // `env.RETRIES` is a variable, and `env.production` can be anything.
        let is_capitals = key.written.bytes().all(|byte| matches!(byte, b'A'..=b'Z' | b'0'..=b'9' | b'_'));
        self.is_source |= self.is_variable && key.normalized == "valuefrom";
        let is_part = self.is_source || matches!(key.normalized, "name" | "value");
        self.is_variable =
            if self.holds_variables { self.is_variable || is_capitals } else { self.is_variable && is_part };
        // The variables of Argo CD's plugins choose what is rendered.
        self.holds_variables =
            key.parent != "plugin" && known::at_key(kind.name, key).any(|rule| rule.effect == Effect::Variables);
        match key.normalized {
            "labels" | "tags" | "tagsall" => {
                self.is_label |= self.is_metadata || key.parent.is_empty() && kind.is_known
            }
            "metadata" => self.is_metadata = true,
            "ingress" | "egress" => self.is_traffic_rule = true,
            _ => {}
        }
        self
    }

    /// Returns the scope of the fields of a map, such as a firewall's rule.
    pub fn in_map(mut self, kind: ObjectKind<'_>, old: Option<&Node<'_>>, new: Option<&Node<'_>>) -> Self {
        self.direction = match [old, new].map(|map| kind.marker(map?)) {
            [Some(Effect::Blocks), _] => Direction::Opens,
            [_, Some(_)] => Direction::Closes,
            _ => self.direction,
        };
        self
    }

    /// Returns the scope of an item of the list `key`, whose old items are `old_items`.
    pub fn below_item(mut self, kind: ObjectKind<'_>, key: Key<'_>, item: &Values<'_>, old_items: &[Node<'_>]) -> Self {
        let is_variable = |item: &Node<'_>| {
            item.is_map() && item.entries().iter().all(|(key, _)| matches!(&**key, "name" | "value" | "valueFrom"))
        };
        self.is_variable |= self.holds_variables && item.old.into_iter().chain(item.new).all(is_variable);
        self.is_removed_rule |= item.new.is_none() && matches!(key.normalized, "ingress" | "egress");
        let is_narrower = || old_items.iter().take(MAX_COMPARED_RANGES).any(|old| is_within(item.new, Some(old)));
        let closes = || known::at_key(kind.name, key).any(|rule| rule.effect == Effect::Closes && rule.holds(item));
        // An empty list can mean "all", so only a further item makes a rule deny more.
        let denies_more = item.old.is_none() && !item.is_first && item.new.and_then(Node::text).is_some();
        if self.direction == Direction::Unknown && (is_narrower() || closes())
            || self.direction == Direction::Opens && denies_more
        {
            self.direction = Direction::Closes;
        }
        self
    }
}

/// A new range of addresses is compared with this many old ones.
const MAX_COMPARED_RANGES: usize = 20;

/// Whether both values are ranges of addresses, and the first is a part of the second.
fn is_within(new: Option<&Node<'_>>, old: Option<&Node<'_>>) -> bool {
    let parse = |text: &str| {
        let (address, length) = text.split_once('/').unwrap_or((text, "128"));
        let (bits, max_length) = match address.parse().ok()? {
            IpAddr::V4(address) => (u128::from(address.to_bits()) << 96, 32),
            IpAddr::V6(address) => (address.to_bits(), 128),
        };
        Some((bits, length.parse::<u32>().ok()?.min(max_length), max_length))
    };
    let (Some((bits, length, family)), Some(old)) =
        (new.and_then(Node::text).and_then(parse), old.and_then(Node::text))
    else {
        return false;
    };
    let contains = |(old_bits, old_length, old_family): (u128, u32, u32)| {
        old_family == family && old_length <= length && (bits ^ old_bits).leading_zeros() >= old_length
    };
    matches!(old, "*" | "Internet") && length > 0 || parse(old).is_some_and(contains)
}

/// The known effect of a changed value.
#[derive(Clone, Copy, Default)]
pub(super) struct FieldEffect {
    /// Without those of a secret value.
    pub dangers: Dangers,
    /// Whether the change means the same in any kind of object, like a new image tag.
    pub is_routine: bool,
    /// Whether another tool decides what the change does.
    pub is_input: bool,
}

pub(super) fn field_effect(
    kind: ObjectKind<'_>,
    action: ChangeAction,
    scope: Scope,
    key: Key<'_>,
    values: &Values<'_>,
) -> FieldEffect {
    let is_update = action == ChangeAction::Update;
    let is_identity = !is_update
        && !kind.name.is_empty()
        && (scope.is_metadata || key.parent.is_empty() && matches!(key.normalized, "apiversion" | "kind"));
    let is_plain = scope.is_label || is_identity;
    let mut effect = FieldEffect {
        is_routine: is_plain || scope.is_variable,
        is_input: scope.is_input || !kind.is_known,
        ..FieldEffect::default()
    };
    if values.old.is_none() && values.new.is_none() {
        return effect;
    }
    let mut closes = scope.direction == Direction::Closes || is_within(values.new, values.old);
    for rule in known::at_key(kind.name, key).filter(|rule| !rule.is_for_children && rule.holds(values)) {
        effect.is_routine |= rule.effect == Effect::Routine;
        closes |= rule.effect == Effect::Closes;
        let is_loss = rule.effect.dangers().contains(Destroy) && rule.effect != Effect::Expires;
        // A new object has nothing to lose, and a status only reports.
        if !is_loss || action != ChangeAction::Create && key.parent != "status" {
            effect.dangers |= rule.effect.dangers();
        }
    }
    let is_empty_list = values.new.is_some() && !values.is_present();
    let narrows_range = key.normalized == "cidr" && is_within(values.new, values.old);
    let opens_policy = kind.name.ends_with("NetworkPolicy")
        && !scope.is_metadata
        && !scope.is_removed_rule
        && !narrows_range
        && match is_update {
            true => !(is_empty_list && values.old.is_none() && matches!(key.normalized, "ingress" | "egress")),
            false => scope.is_traffic_rule && !is_empty_list,
        };
    let adds_port = kind.is_public_service && key.normalized == "port" && is_update && values.new.is_some();
    let when = |condition: bool, dangers: Dangers| if condition { dangers } else { Dangers::NONE };
    effect.dangers |= when(!is_plain, kind.inherent)
        | scope.inherent
        | when(values.is_present(), scope.when_present)
        | when(values.is_set(), scope.when_set)
        | when(values.is_removed(), scope.when_removed)
        | Dangers::when(opens_policy || adds_port, Exposure);
    if is_plain && scope.direction == Direction::Opens {
        // A tag of a rule that denies changes no traffic.
    } else if scope.direction == Direction::Opens {
        effect.dangers |= Exposure.into();
    } else if closes && !opens_policy || key.normalized == "description" {
        effect.dangers = without_exposure(effect.dangers);
    }
    effect
}

/// Whether a key is a size whose zero stops something, and loses no data.
pub(super) fn is_size(key: &str) -> bool {
    let key = Key { written: key, normalized: &normalize_key(key), parent: "" };
    known::at_key("aws_", key).any(|rule| rule.effect == Effect::Stop)
}
