//! Handwritten OpenAPI schemas for types that serialize as specially formatted strings, or whose keys a derive can't
//! see.

use crate::event::EventKind;
use crate::organization::action::Action;
use crate::organization::people::Permission;
use crate::payloads::payload::Digest;
use crate::policy::labels::LabelValues;
use std::borrow::Cow;
use utoipa::openapi::RefOr;
use utoipa::openapi::schema::{ArrayBuilder, Object, ObjectBuilder, OneOfBuilder, Schema, Type};
use utoipa::{PartialSchema, ToSchema};

fn string_schema() -> ObjectBuilder {
    ObjectBuilder::new().schema_type(Type::String)
}

fn schema(object: impl Into<Object>) -> RefOr<Schema> {
    RefOr::T(Schema::Object(object.into()))
}

/// Implements string enum schemas that list each type's stable keys.
macro_rules! keyed {
    ($($name:ident of $all:expr, $says:literal;)+) => { $(
        impl PartialSchema for $name {
            fn schema() -> RefOr<Schema> {
                let keys = $all.iter().map(|one| one.key());
                schema(string_schema().description(Some($says)).enum_values(Some(keys)))
            }
        }

        impl ToSchema for $name {
            fn name() -> Cow<'static, str> {
                Cow::Borrowed(stringify!($name))
            }
        }
    )+ };
}

keyed! {
    EventKind of Self::ALL, "The kind of an event.";
    Permission of Self::ALL, "What a member can do, given by org roles.";
}

impl PartialSchema for Action {
    fn schema() -> RefOr<Schema> {
        let description_text = "The key of a protected action: a built-in one, or one that the organization defined.";
        schema(
            string_schema()
                .description(Some(description_text))
                .examples(Self::BUILT_IN.map(|action| action.to_string())),
        )
    }
}

impl ToSchema for Action {
    fn name() -> Cow<'static, str> {
        Cow::Borrowed("Action")
    }
}

impl PartialSchema for Digest {
    fn schema() -> RefOr<Schema> {
        let description_text = "The SHA-256 of the text's UTF-8 bytes, or of the JSON in canonical form (RFC 8785, but with all digits of every number). Without a payload, that of the empty text.";
        schema(string_schema().description(Some(description_text)).pattern(Some("^sha256:[0-9a-fA-F]{64}$")))
    }
}

impl ToSchema for Digest {
    fn name() -> Cow<'static, str> {
        Cow::Borrowed("Digest")
    }
}

impl PartialSchema for LabelValues {
    fn schema() -> RefOr<Schema> {
        let description_text = "A value that the label can have, or a list of them.";
        OneOfBuilder::new()
            .description(Some(description_text))
            .item(string_schema())
            .item(ArrayBuilder::new().items(string_schema()))
            .into()
    }
}

impl ToSchema for LabelValues {
    fn name() -> Cow<'static, str> {
        Cow::Borrowed("LabelValues")
    }
}
