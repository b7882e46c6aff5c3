//! The SCIM attributes that Countersign stores, used to parse bodies, filters and patches, and listed at `/Schemas`.

use serde_json::Value;
use service::Error;

use super::exchange::{Object, named};

/// The schema of a resource type, which is either user or group.
pub struct Schema {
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
    pub kind: Kind,
    pub required: bool,
    pub description: &'static str,
}

#[derive(Clone, Copy, Debug)]
pub enum Kind {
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

const fn optional(name: &'static str, kind: Kind, description: &'static str) -> Attribute {
    Attribute { name, kind, required: false, description }
}

const fn required(name: &'static str, kind: Kind, description: &'static str) -> Attribute {
    Attribute { name, kind, required: true, description }
}

const NAME: &[Attribute] = &[
    optional("formatted", Kind::Text, "The full name."),
    optional("givenName", Kind::Text, "The given name."),
    optional("familyName", Kind::Text, "The family name."),
];

const EMAIL: &[Attribute] = &[
    required("value", Kind::Text, "The address."),
    optional("type", Kind::Text, "What it's for, such as work."),
    optional("primary", Kind::Boolean, "Whether it's the main address."),
];

pub const USER: Schema = Schema {
    name: "User",
    id: "urn:ietf:params:scim:schemas:core:2.0:User",
    endpoint: "/Users",
    description: "A member of the organization.",
    attributes: &[
        required("userName", Kind::Text, "What the provider calls the account."),
        optional("displayName", Kind::Text, "The member's name."),
        optional("name", Kind::Object(NAME), "The member's name, if displayName is empty."),
        required(
            "emails",
            Kind::List(EMAIL),
            "The member logs in with the primary one. Without any, userName must be one.",
        ),
        optional("active", Kind::Boolean, "False deactivates the member."),
    ],
};

const MEMBER: &[Attribute] =
    &[optional("value", Kind::Text, "The user's id."), optional("$ref", Kind::Reference, "The user's URL.")];

pub const GROUP: Schema = Schema {
    name: "Group",
    id: "urn:ietf:params:scim:schemas:core:2.0:Group",
    endpoint: "/Groups",
    description: "A group, which can give teams and org roles.",
    attributes: &[
        required("displayName", Kind::Text, "The group's name."),
        optional("members", Kind::List(MEMBER), "The users in it."),
    ],
};

const META: &[Attribute] = &[
    optional("resourceType", Kind::Id, ""),
    optional("created", Kind::Time, ""),
    optional("lastModified", Kind::Time, ""),
];

/// Attributes that every resource has, and that schemas don't list.
const COMMON: &[Attribute] =
    &[optional("id", Kind::Text, ""), optional("externalId", Kind::Id, ""), optional("meta", Kind::Object(META), "")];

impl Schema {
    /// Removes the schema's URN from the start of `path`, if present.
    pub fn relative<'a>(&self, path: &'a str) -> &'a str {
        let rest = path.split_at_checked(self.id.len()).filter(|(id, _)| id.eq_ignore_ascii_case(self.id));
        rest.and_then(|(_, rest)| rest.strip_prefix(':')).unwrap_or(path)
    }

    /// Finds an attribute by name, ignoring case.
    pub fn attribute(&self, name: &str) -> Option<&'static Attribute> {
        self.attributes.iter().chain(COMMON).find(|attribute| attribute.name.eq_ignore_ascii_case(name))
    }

    /// Returns the known, non-empty attributes of `body`, with their names spelled as in the schema.
    pub fn read(&self, body: &Object) -> Result<Object, Error> {
        read_all(self.attributes.iter().chain(self.attribute("externalId")), body)
    }
}

fn read_all(attributes: impl Iterator<Item = &'static Attribute>, given: &Object) -> Result<Object, Error> {
    let mut object = Object::new();
    for attribute in attributes {
        if let Some(value) = attribute.read(named(given, attribute.name).unwrap_or(&Value::Null))? {
            object.insert(attribute.name.to_owned(), value);
        }
    }
    Ok(object)
}

impl Attribute {
    pub fn parts(&self) -> &'static [Self] {
        match self.kind {
            Kind::Object(parts) | Kind::List(parts) => parts,
            _ => &[],
        }
    }

    /// Finds a sub-attribute by name, ignoring case.
    pub fn part(&self, name: &str) -> Option<&'static Self> {
        self.parts().iter().find(|part| part.name.eq_ignore_ascii_case(name))
    }

    /// Converts `value` to this attribute's type. Returns `None` if the value is empty.
    pub fn read(&self, value: &Value) -> Result<Option<Value>, Error> {
        let must_be = |what: &str| Error::field(self.name, t!(scim.must_be, kind = what));
        let object = |given: &Object| {
            Ok::<_, Error>(
                Some(read_all(self.parts().iter(), given)?).filter(|read| !read.is_empty()).map(Value::Object),
            )
        };
        match (self.kind, value) {
            (_, Value::Null) => Ok(None),
            (Kind::Boolean, Value::Bool(_)) => Ok(Some(value.clone())),
            (Kind::Boolean, _) => {
                let said = value.as_str().and_then(|text| text.trim().to_ascii_lowercase().parse::<bool>().ok());
                said.map(|said| Some(said.into())).ok_or_else(|| must_be(t!(scim.true_or_false)))
            }
            (Kind::Object(_), _) => object(value.as_object().ok_or_else(|| must_be(t!(scim.an_object)))?),
            (Kind::List(_), _) => {
                let mut read = Vec::new();
                for item in items(value) {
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
pub fn items(value: &Value) -> &[Value] {
    match value {
        Value::Array(items) => items,
        Value::Null => &[],
        one => std::slice::from_ref(one),
    }
}
