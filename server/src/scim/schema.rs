//! The SCIM attributes that Countersign stores, used to parse bodies, filters and patches, and listed at `/Schemas`.

use serde_json::Value;
use service::Error;

use super::protocol::{JsonObject, get_ignore_case};

/// The schema of a resource type, which is either user or group.
pub struct ResourceSchema {
    pub name: &'static str,
    pub id: &'static str,
    pub endpoint: &'static str,
    pub description: &'static str,
    /// The first attribute is the resource's unique name.
    pub attributes: &'static [Attribute],
}

#[derive(Debug)]
pub struct Attribute {
    pub name: &'static str,
    pub kind: AttributeKind,
    pub required: bool,
    pub description: &'static str,
}

#[derive(Clone, Copy, Debug)]
pub enum AttributeKind {
    /// A string that is compared case-insensitively.
    Text,
    /// A string that is compared exactly.
    Id,
    /// The URL of a user.
    Reference,
    Time,
    Boolean,
    Object(&'static [Attribute]),
    List(&'static [Attribute]),
}

const fn optional(name: &'static str, kind: AttributeKind, description: &'static str) -> Attribute {
    Attribute { name, kind, required: false, description }
}

const fn required(name: &'static str, kind: AttributeKind, description: &'static str) -> Attribute {
    Attribute { name, kind, required: true, description }
}

const NAME_ATTRIBUTES: &[Attribute] = &[
    optional("formatted", AttributeKind::Text, "The full name."),
    optional("givenName", AttributeKind::Text, "The given name."),
    optional("familyName", AttributeKind::Text, "The family name."),
];

const EMAIL_ATTRIBUTES: &[Attribute] = &[
    required("value", AttributeKind::Text, "The address."),
    optional("type", AttributeKind::Text, "What it's for, such as work."),
    optional("primary", AttributeKind::Boolean, "Whether it's the main address."),
];

pub const USER: ResourceSchema = ResourceSchema {
    name: "User",
    id: "urn:ietf:params:scim:schemas:core:2.0:User",
    endpoint: "/Users",
    description: "A member of the organization.",
    attributes: &[
        required("userName", AttributeKind::Text, "What the provider calls the account."),
        optional("displayName", AttributeKind::Text, "The member's name."),
        optional("name", AttributeKind::Object(NAME_ATTRIBUTES), "The member's name, if displayName is empty."),
        required(
            "emails",
            AttributeKind::List(EMAIL_ATTRIBUTES),
            "The member logs in with the primary one. Without any, userName must be one.",
        ),
        optional("active", AttributeKind::Boolean, "False deactivates the member."),
    ],
};

const MEMBER_ATTRIBUTES: &[Attribute] = &[
    optional("value", AttributeKind::Text, "The user's id."),
    optional("$ref", AttributeKind::Reference, "The user's URL."),
];

pub const GROUP: ResourceSchema = ResourceSchema {
    name: "Group",
    id: "urn:ietf:params:scim:schemas:core:2.0:Group",
    endpoint: "/Groups",
    description: "A group, which can give teams and org roles.",
    attributes: &[
        required("displayName", AttributeKind::Text, "The group's name."),
        optional("members", AttributeKind::List(MEMBER_ATTRIBUTES), "The users in it."),
    ],
};

const META_ATTRIBUTES: &[Attribute] = &[
    optional("resourceType", AttributeKind::Id, ""),
    optional("created", AttributeKind::Time, ""),
    optional("lastModified", AttributeKind::Time, ""),
];

/// Attributes that every resource has, and that schemas don't list.
const COMMON_ATTRIBUTES: &[Attribute] = &[
    optional("id", AttributeKind::Text, ""),
    optional("externalId", AttributeKind::Id, ""),
    optional("meta", AttributeKind::Object(META_ATTRIBUTES), ""),
];

impl ResourceSchema {
    /// Removes the schema's URN from the start of `path`, if present.
    pub fn strip_urn_prefix<'a>(&self, path: &'a str) -> &'a str {
        let rest = path.split_at_checked(self.id.len()).filter(|(id, _)| id.eq_ignore_ascii_case(self.id));
        rest.and_then(|(_, rest)| rest.strip_prefix(':')).unwrap_or(path)
    }

    /// Finds an attribute by name, ignoring case.
    pub fn find_attribute(&self, name: &str) -> Option<&'static Attribute> {
        self.attributes.iter().chain(COMMON_ATTRIBUTES).find(|attribute| attribute.name.eq_ignore_ascii_case(name))
    }

    /// Returns the known, non-empty attributes of `body`, with their names spelled as in the schema.
    pub fn normalize(&self, body: &JsonObject) -> Result<JsonObject, Error> {
        normalize_attributes(self.attributes.iter().chain(self.find_attribute("externalId")), body)
    }
}

fn normalize_attributes(
    attributes: impl Iterator<Item = &'static Attribute>,
    input: &JsonObject,
) -> Result<JsonObject, Error> {
    let mut object = JsonObject::new();
    for attribute in attributes {
        if let Some(value) = attribute.normalize(get_ignore_case(input, attribute.name).unwrap_or(&Value::Null))? {
            object.insert(attribute.name.to_owned(), value);
        }
    }
    Ok(object)
}

impl Attribute {
    pub fn sub_attributes(&self) -> &'static [Self] {
        match self.kind {
            AttributeKind::Object(parts) | AttributeKind::List(parts) => parts,
            _ => &[],
        }
    }

    /// Finds a sub-attribute by name, ignoring case.
    pub fn find_sub_attribute(&self, name: &str) -> Option<&'static Self> {
        self.sub_attributes().iter().find(|part| part.name.eq_ignore_ascii_case(name))
    }

    /// Converts `value` to this attribute's type. Returns `None` if the value is empty.
    pub fn normalize(&self, value: &Value) -> Result<Option<Value>, Error> {
        let must_be = |what: &str| Error::field(self.name, t!(scim.must_be, kind = what));
        let object = |input: &JsonObject| {
            Ok::<_, Error>(
                Some(normalize_attributes(self.sub_attributes().iter(), input)?)
                    .filter(|read| !read.is_empty())
                    .map(Value::Object),
            )
        };
        match (self.kind, value) {
            (_, Value::Null) => Ok(None),
            (AttributeKind::Boolean, Value::Bool(_)) => Ok(Some(value.clone())),
            (AttributeKind::Boolean, _) => {
                let parsed = value.as_str().and_then(|text| text.trim().to_ascii_lowercase().parse::<bool>().ok());
                parsed.map(|parsed| Some(parsed.into())).ok_or_else(|| must_be(t!(scim.true_or_false)))
            }
            (AttributeKind::Object(_), _) => object(value.as_object().ok_or_else(|| must_be(t!(scim.an_object)))?),
            (AttributeKind::List(_), _) => {
                let mut read = Vec::new();
                for item in as_items(value) {
                    read.extend(object(item.as_object().ok_or_else(|| must_be(t!(scim.a_list_of_objects)))?)?);
                }
                Ok((!read.is_empty()).then_some(Value::Array(read)))
            }
            (_, Value::String(text)) => Ok((!text.trim().is_empty()).then(|| value.clone())),
            (_, Value::Number(number)) => Ok(Some(number.to_string().into())),
            _ => Err(must_be(t!(scim.a_string))),
        }
    }
}

/// Returns the items of an array. Any other value counts as a single item, except `null`, which has no items.
pub fn as_items(value: &Value) -> &[Value] {
    match value {
        Value::Array(items) => items,
        Value::Null => &[],
        one => std::slice::from_ref(one),
    }
}
