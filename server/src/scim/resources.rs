//! The JSON conversion and the CRUD operations of SCIM users and groups.

use async_trait::async_trait;
use governance::organization::scim::{Group, User};
use serde_json::{Value, json};
use service::accounts::providers::scim::{Lookup, Resource, groups, users};
use service::{Error, OrInternal};
use uuid::Uuid;

use super::protocol::{JsonObject, ScimContext};
use super::schema::{GROUP, ResourceSchema, USER, as_items};

/// A function that computes a resource's new attributes from its current ones.
pub type EditFn<'a, T> = &'a (dyn Fn(&T) -> Result<T, Error> + Sync);

/// The attributes of a SCIM resource type, which is either user or group.
#[async_trait]
pub trait ResourceAttributes: Sized + Send + Sync + 'static {
    const SCHEMA: &'static ResourceSchema;

    fn from_json(body: &JsonObject) -> Result<Self, Error>;
    fn to_json(&self, base_url: &str) -> Result<JsonObject, Error>;

    async fn find(context: &ScimContext, lookup: Lookup<'_>, with_members: bool) -> Result<Vec<Resource<Self>>, Error>;
    async fn create(&self, context: &ScimContext) -> Result<Resource<Self>, Error>;
    async fn update(context: &ScimContext, id: Uuid, edit: EditFn<'_, Self>) -> Result<Resource<Self>, Error>;
    async fn delete(context: &ScimContext, id: Uuid) -> Result<(), Error>;
}

pub fn resource_url(base_url: &str, schema: &ResourceSchema, id: Uuid) -> String {
    format!("{base_url}{}/{id}", schema.endpoint)
}

/// Renders a resource with all its attributes, including `id`, `schemas` and `meta`.
pub fn render_resource<T: ResourceAttributes>(resource: &Resource<T>, base_url: &str) -> Result<Value, Error> {
    let mut json = Value::Object(resource.attributes.to_json(base_url)?);
    json["schemas"] = json!([T::SCHEMA.id]);
    json["id"] = json!(resource.id);
    json["meta"] = json!({
        "resourceType": T::SCHEMA.name,
        "created": resource.created_at,
        "lastModified": resource.changed_at,
        "location": resource_url(base_url, T::SCHEMA, resource.id),
    });
    Ok(json)
}

#[async_trait]
impl ResourceAttributes for User {
    const SCHEMA: &'static ResourceSchema = &USER;

    fn from_json(body: &JsonObject) -> Result<Self, Error> {
        serde_json::from_value(USER.normalize(body)?.into()).or_internal()
    }

    fn to_json(&self, _: &str) -> Result<JsonObject, Error> {
        // Normalizing against the schema drops empty attributes.
        USER.normalize(json!(self).as_object().unwrap_or(&JsonObject::new()))
    }

    async fn find(context: &ScimContext, lookup: Lookup<'_>, _: bool) -> Result<Vec<Resource<Self>>, Error> {
        users::find(&context.system, &context.client, lookup).await
    }

    async fn create(&self, context: &ScimContext) -> Result<Resource<Self>, Error> {
        users::create(&context.system, &context.client, self).await
    }

    async fn update(context: &ScimContext, id: Uuid, edit: EditFn<'_, Self>) -> Result<Resource<Self>, Error> {
        users::update(&context.system, &context.client, id, edit).await
    }

    async fn delete(context: &ScimContext, id: Uuid) -> Result<(), Error> {
        users::delete(&context.system, &context.client, id).await
    }
}

#[async_trait]
impl ResourceAttributes for Group {
    const SCHEMA: &'static ResourceSchema = &GROUP;

    fn from_json(body: &JsonObject) -> Result<Self, Error> {
        let group = Value::Object(GROUP.normalize(body)?);
        Ok(Self {
            display_name: group["displayName"].as_str().unwrap_or_default().to_owned(),
            external_id: group["externalId"].as_str().map(str::to_owned),
            users: as_items(&group["members"])
                .iter()
                .filter_map(|user| user["value"].as_str()?.trim().parse().ok())
                .collect(),
        })
    }

    fn to_json(&self, base_url: &str) -> Result<JsonObject, Error> {
        let members =
            self.users.iter().map(|id| json!({ "value": id, "$ref": resource_url(base_url, &USER, *id) })).collect();
        let all =
            [("displayName", json!(self.display_name)), ("externalId", json!(self.external_id)), ("members", members)];
        Ok(all
            .into_iter()
            .filter(|(_, value)| !value.is_null())
            .map(|(name, value)| (name.to_owned(), value))
            .collect())
    }

    async fn find(context: &ScimContext, lookup: Lookup<'_>, with_members: bool) -> Result<Vec<Resource<Self>>, Error> {
        groups::find(&context.system, &context.client, lookup, with_members).await
    }

    async fn create(&self, context: &ScimContext) -> Result<Resource<Self>, Error> {
        groups::create(&context.system, &context.client, self).await
    }

    async fn update(context: &ScimContext, id: Uuid, edit: EditFn<'_, Self>) -> Result<Resource<Self>, Error> {
        groups::update(&context.system, &context.client, id, edit).await
    }

    async fn delete(context: &ScimContext, id: Uuid) -> Result<(), Error> {
        groups::delete(&context.system, &context.client, id).await
    }
}
