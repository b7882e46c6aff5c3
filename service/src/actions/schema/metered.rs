//! Gives the validator access to the payload's JSON text in place, and charges each access to the
//! [budget](super::budget).

use super::budget::{BYTES_PER_STEP, charge, charge_error, charge_text};
use jsonschema::JsonType;
use jsonschema::json::{Array, Json, JsonNumber, JsonText, JsonTextNode, Node, NodeIdentity, Object};
use jsonschema_value::LazyInstance;
use serde_json::Value;
use std::borrow::Cow;
use std::collections::HashSet;
use std::hash::{BuildHasher, RandomState};

pub(super) struct MeteredJson;

/// A [`JsonText`] value, object or array whose accesses are charged to the budget.
#[derive(Clone, Copy)]
pub(super) struct Metered<T>(pub T);

type TextObject<'a> = <JsonTextNode<'a> as Node<'a, JsonText>>::Object;
type TextArray<'a> = <JsonTextNode<'a> as Node<'a, JsonText>>::Array;
type MeteredNode<'a> = Metered<JsonTextNode<'a>>;

impl Json for MeteredJson {
    type Node<'a> = MeteredNode<'a>;
    type PreparedKey = String;
    type StringBuffer = <JsonText as Json>::StringBuffer;

    const KEYS_PER_LOOKUP: usize = JsonText::KEYS_PER_LOOKUP;
    const MEMBERS_PER_PROPERTY: usize = JsonText::MEMBERS_PER_PROPERTY;
    const ACYCLIC: bool = true;

    fn prepare_key(key: &str) -> String {
        key.to_owned()
    }

    fn with_string_node<T>(buffer: &mut Self::StringBuffer, text: &str, work: impl FnOnce(Self::Node<'_>) -> T) -> T {
        JsonText::with_string_node(buffer, text, |node| work(Metered(node)))
    }
}

impl<T> Metered<T> {
    fn charge_and_get(&self) -> &T {
        charge(1);
        &self.0
    }
}

impl<'a> Node<'a, MeteredJson> for MeteredNode<'a> {
    type Object = MeteredObject<'a>;
    type Array = MeteredArray<'a>;
    type Number = serde_json::Number;

    fn as_object(&self) -> Option<Self::Object> {
        self.charge_and_get().as_object().map(MeteredObject)
    }

    fn as_array(&self) -> Option<Self::Array> {
        self.charge_and_get().as_array().map(MeteredArray)
    }

    fn as_string(&self) -> Option<Cow<'a, str>> {
        self.charge_and_get().as_string().inspect(|text| charge_text(text))
    }

    fn as_number(&self) -> Option<Self::Number> {
        self.charge_and_get().as_number()
    }

    fn as_boolean(&self) -> Option<bool> {
        self.charge_and_get().as_boolean()
    }

    fn is_null(&self) -> bool {
        self.charge_and_get().is_null()
    }

    fn json_type(&self) -> JsonType {
        self.charge_and_get().json_type()
    }

    fn string_length(&self) -> Option<u64> {
        self.charge_and_get().string_length().inspect(|length| charge(length / BYTES_PER_STEP))
    }

    fn equals_value(&self, expected: &Value) -> bool {
        // Comparing a string can take as long as measuring it, so charge for its length.
        self.string_length();
        self.0.equals_value(expected)
    }

    fn to_value(&self) -> Cow<'a, Value> {
        self.charge_and_get().to_value()
    }

    /// Charges for one error, because the validator calls this once per error. Returns null, because the value can be a
    /// secret and errors never show it.
    fn lazy_value(&self) -> LazyInstance<'a> {
        charge_error();
        LazyInstance::Ready(Cow::Owned(Value::Null))
    }

    fn identity(&self) -> Option<NodeIdentity> {
        self.charge_and_get().identity()
    }
}

pub(super) struct MeteredObject<'a>(TextObject<'a>);

impl<'a> Object<'a, MeteredJson> for MeteredObject<'a> {
    type Node = MeteredNode<'a>;
    type MemberName = Cow<'a, str>;
    type MembersIter = Box<dyn Iterator<Item = (Cow<'a, str>, Self::Node)> + 'a>;

    fn len(&self) -> usize {
        self.0.len()
    }

    fn get(&self, key: &String) -> Option<Self::Node> {
        charge(1 + self.0.len() as u64 / 4);
        self.0.get(key).map(Metered)
    }

    fn members(&self) -> Self::MembersIter {
        Box::new(self.0.members().inspect(|(name, _)| charge_text(name)).map(|(name, value)| (name, Metered(value))))
    }
}

pub(super) struct MeteredArray<'a>(TextArray<'a>);

impl<'a> Array<'a, MeteredJson> for MeteredArray<'a> {
    type Node = MeteredNode<'a>;
    type ElementsIter = Box<dyn Iterator<Item = Self::Node> + 'a>;

    fn len(&self) -> usize {
        self.0.len()
    }

    fn elements(&self) -> Self::ElementsIter {
        Box::new(self.0.elements().inspect(|_| charge(1)).map(Metered))
    }

    /// Checks uniqueness by comparing 128-bit keyed hashes. The library would build all items in memory, at up to 100
    /// times their size.
    fn is_unique(&self) -> bool {
        let keys = [RandomState::new(), RandomState::new()];
        let mut seen = HashSet::new();
        self.0.elements().all(|item| seen.insert(keys.each_ref().map(|key| hash(item, key))))
    }
}

/// Hashes a JSON value so that equal values match, such as `1` and `1.0`, or objects with keys in a different order.
fn hash(node: JsonTextNode<'_>, key: &RandomState) -> u64 {
    charge(1);
    if let Some(object) = node.as_object() {
        let members = object.members().map(|(name, value)| key.hash_one((name, hash(value, key))));
        key.hash_one(("object", members.fold(0, u64::wrapping_add)))
    } else if let Some(array) = node.as_array() {
        array.elements().fold(key.hash_one("array"), |earlier, item| key.hash_one((earlier, hash(item, key))))
    } else if let Some(number) = node.as_number() {
        let double = JsonNumber::as_f64(&number).unwrap_or_default();
        let integer = number.as_i128().or((double.fract() == 0.0 && double.abs() < 1e38).then_some(double as i128));
        key.hash_one(("number", integer.ok_or(double.to_bits())))
    } else {
        let text = node.as_string().inspect(|text| charge(text.len() as u64 / BYTES_PER_STEP));
        key.hash_one((text, node.as_boolean()))
    }
}
