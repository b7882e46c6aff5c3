//! SCIM discovery endpoints, which describe the supported features, resource types and schemas.

use axum::Router;
use axum::extract::Path;
use axum::routing::get;
use serde_json::{Value, json};
use service::Error;

use super::protocol::{ScimContext, ScimError, ScimResponse};
use super::query::MAX_PAGE_SIZE;
use super::schema::{Attribute, AttributeKind, GROUP, ResourceSchema, USER};
use crate::state::AppState;

pub fn routes() -> Router<AppState> {
    Router::new()
        .route("/ServiceProviderConfig", get(service_provider_config))
        .merge(description_routes("/ResourceTypes", t!(scim.resource_type), describe_resource_type))
        .merge(description_routes("/Schemas", t!(scim.schema), describe_schema))
}

/// Builds the routes that list the user and group descriptions at `path`, and return one of them by id.
fn description_routes(
    path: &str,
    not_found_label: &'static str,
    describe: fn(&ResourceSchema, &str) -> Value,
) -> Router<AppState> {
    let both = move |context: &ScimContext| [describe(&USER, &context.base_url), describe(&GROUP, &context.base_url)];
    let all = move |context: ScimContext| async move { ScimResponse::list(&both(&context), 2, 1) };
    let one = move |context: ScimContext, Path(id): Path<String>| async move {
        let found = both(&context).into_iter().find(|one| one["id"] == id);
        found.map(ScimResponse).ok_or_else(|| ScimError::from(Error::NotFound(not_found_label)))
    };
    Router::new().route(path, get(all)).route(&format!("{path}/{{id}}"), get(one))
}

async fn service_provider_config(context: ScimContext) -> ScimResponse {
    ScimResponse(json!({
        "schemas": ["urn:ietf:params:scim:schemas:core:2.0:ServiceProviderConfig"],
        "documentationUri": format!("{}/docs/scim", context.system.base_url()),
        "patch": { "supported": true },
        "filter": { "supported": true, "maxResults": MAX_PAGE_SIZE },
        "bulk": { "supported": false, "maxOperations": 0, "maxPayloadSize": 0 },
        "changePassword": { "supported": false },
        "sort": { "supported": false },
        "etag": { "supported": false },
        "authenticationSchemes": [{
            "type": "oauthbearertoken",
            "name": "Bearer token",
            "description": "The SCIM token from Settings → Single sign-on.",
        }],
        "meta": { "resourceType": "ServiceProviderConfig", "location": format!("{}/ServiceProviderConfig", context.base_url) },
    }))
}

fn describe_resource_type(resource_schema: &ResourceSchema, base_url: &str) -> Value {
    json!({
        "schemas": ["urn:ietf:params:scim:schemas:core:2.0:ResourceType"],
        "id": resource_schema.name,
        "name": resource_schema.name,
        "description": resource_schema.description,
        "endpoint": resource_schema.endpoint,
        "schema": resource_schema.id,
        "meta": { "resourceType": "ResourceType", "location": format!("{base_url}/ResourceTypes/{}", resource_schema.name) },
    })
}

fn describe_schema(resource_schema: &ResourceSchema, base_url: &str) -> Value {
    let mut attributes: Value = resource_schema.attributes.iter().map(describe_attribute).collect();
    attributes[0]["uniqueness"] = "server".into();
    json!({
        "schemas": ["urn:ietf:params:scim:schemas:core:2.0:Schema"],
        "id": resource_schema.id,
        "name": resource_schema.name,
        "description": resource_schema.description,
        "attributes": attributes,
        "meta": { "resourceType": "Schema", "location": format!("{base_url}/Schemas/{}", resource_schema.id) },
    })
}

fn describe_attribute(definition: &Attribute) -> Value {
    let mut described = json!({
        "name": definition.name,
        "description": definition.description,
        "multiValued": matches!(definition.kind, AttributeKind::List(_)),
        "required": definition.required,
        "caseExact": matches!(definition.kind, AttributeKind::Id | AttributeKind::Reference),
        "mutability": "readWrite",
        "returned": "default",
        "uniqueness": "none",
    });
    described["type"] = Value::from(match definition.kind {
        AttributeKind::Text | AttributeKind::Id => "string",
        AttributeKind::Time => "dateTime",
        AttributeKind::Boolean => "boolean",
        AttributeKind::Reference => {
            described["referenceTypes"] = json!([USER.name]);
            "reference"
        }
        AttributeKind::Object(parts) | AttributeKind::List(parts) => {
            described["subAttributes"] = parts.iter().map(describe_attribute).collect();
            "complex"
        }
    });
    described
}
