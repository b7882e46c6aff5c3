//! The JSON conversion and the CRUD operations of SCIM users and groups.

use async_trait::async_trait;
use governance::scim::{Group, User};
use serde_json::{Value, json};
use service::accounts::providers::scim::{Lookup, Resource, groups, users};
use service::{Error, OrInternal};
use uuid::Uuid;

use super::exchange::{Call, Object};
use super::schema::{GROUP, Schema, USER, items};

/// A function that computes a resource's new attributes from its current ones.
pub type Edit<'a, T> = &'a (dyn Fn(&T) -> Result<T, Error> + Sync);

/// The attributes of a SCIM resource type, which is either user or group.
#[async_trait]
pub trait Attributes: Sized + Send + Sync + 'static {
    const SCHEMA: &'static Schema;

    fn read(body: &Object) -> Result<Self, Error>;
    fn write(&self, base: &str) -> Result<Object, Error>;

    async fn find(call: &Call, lookup: Lookup<'_>, with_members: bool) -> Result<Vec<Resource<Self>>, Error>;
    async fn create(&self, call: &Call) -> Result<Resource<Self>, Error>;
    async fn update(call: &Call, id: Uuid, edit: Edit<'_, Self>) -> Result<Resource<Self>, Error>;
    async fn delete(call: &Call, id: Uuid) -> Result<(), Error>;
}

pub fn location(base: &str, schema: &Schema, id: Uuid) -> String {
    format!("{base}{}/{id}", schema.endpoint)
}

/// Renders a resource with all its attributes, including `id`, `schemas` and `meta`.
pub fn whole<T: Attributes>(resource: &Resource<T>, base: &str) -> Result<Value, Error> {
    let mut json = Value::Object(resource.attributes.write(base)?);
    json["schemas"] = json!([T::SCHEMA.id]);
    json["id"] = json!(resource.id);
    json["meta"] = json!({
        "resourceType": T::SCHEMA.name,
        "created": resource.created_at,
        "lastModified": resource.changed_at,
        "location": location(base, T::SCHEMA, resource.id),
    });
    Ok(json)
}

#[async_trait]
impl Attributes for User {
    const SCHEMA: &'static Schema = &USER;

    fn read(body: &Object) -> Result<Self, Error> {
        serde_json::from_value(USER.read(body)?.into()).or_internal()
    }

    fn write(&self, _: &str) -> Result<Object, Error> {
        // Normalizing against the schema drops empty attributes.
        USER.read(json!(self).as_object().unwrap_or(&Object::new()))
    }

    async fn find(call: &Call, lookup: Lookup<'_>, _: bool) -> Result<Vec<Resource<Self>>, Error> {
        users::find(&call.system, &call.client, lookup).await
    }

    async fn create(&self, call: &Call) -> Result<Resource<Self>, Error> {
        users::create(&call.system, &call.client, self).await
    }

    async fn update(call: &Call, id: Uuid, edit: Edit<'_, Self>) -> Result<Resource<Self>, Error> {
        users::update(&call.system, &call.client, id, edit).await
    }

    async fn delete(call: &Call, id: Uuid) -> Result<(), Error> {
        users::delete(&call.system, &call.client, id).await
    }
}

#[async_trait]
impl Attributes for Group {
    const SCHEMA: &'static Schema = &GROUP;

    fn read(body: &Object) -> Result<Self, Error> {
        let group = Value::Object(GROUP.read(body)?);
        Ok(Self {
            display_name: group["displayName"].as_str().unwrap_or_default().to_owned(),
            external_id: group["externalId"].as_str().map(str::to_owned),
            users: items(&group["members"])
                .iter()
                .filter_map(|user| user["value"].as_str()?.trim().parse().ok())
                .collect(),
        })
    }

    fn write(&self, base: &str) -> Result<Object, Error> {
        let members = self.users.iter().map(|id| json!({ "value": id, "$ref": location(base, &USER, *id) })).collect();
        let all =
            [("displayName", json!(self.display_name)), ("externalId", json!(self.external_id)), ("members", members)];
        Ok(all
            .into_iter()
            .filter(|(_, value)| !value.is_null())
            .map(|(name, value)| (name.to_owned(), value))
            .collect())
    }

    async fn find(call: &Call, lookup: Lookup<'_>, with_members: bool) -> Result<Vec<Resource<Self>>, Error> {
        groups::find(&call.system, &call.client, lookup, with_members).await
    }

    async fn create(&self, call: &Call) -> Result<Resource<Self>, Error> {
        groups::create(&call.system, &call.client, self).await
    }

    async fn update(call: &Call, id: Uuid, edit: Edit<'_, Self>) -> Result<Resource<Self>, Error> {
        groups::update(&call.system, &call.client, id, edit).await
    }

    async fn delete(call: &Call, id: Uuid) -> Result<(), Error> {
        groups::delete(&call.system, &call.client, id).await
    }
}
