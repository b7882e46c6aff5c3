//! SCIM discovery endpoints, which describe the supported features, resource types and schemas.

use axum::Router;
use axum::extract::Path;
use axum::routing::get;
use serde_json::{Value, json};
use service::Error;

use super::exchange::{Answer, Call, Failure};
use super::query::LARGEST_PAGE;
use super::schema::{Attribute, GROUP, Kind, Schema, USER};
use crate::state::AppState;

pub fn routes() -> Router<AppState> {
    Router::new()
        .route("/ServiceProviderConfig", get(features))
        .merge(listed("/ResourceTypes", t!(scim.resource_type), resource_type))
        .merge(listed("/Schemas", t!(scim.schema), schema))
}

/// Builds the routes that list the user and group descriptions at `path`, and return one of them by id.
fn listed(path: &str, what: &'static str, describe: fn(&Schema, &str) -> Value) -> Router<AppState> {
    let both = move |call: &Call| [describe(&USER, &call.base), describe(&GROUP, &call.base)];
    let all = move |call: Call| async move { Answer::list(&both(&call), 2, 1) };
    let one = move |call: Call, Path(id): Path<String>| async move {
        let found = both(&call).into_iter().find(|one| one["id"] == id);
        found.map(Answer).ok_or_else(|| Failure::from(Error::NotFound(what)))
    };
    Router::new().route(path, get(all)).route(&format!("{path}/{{id}}"), get(one))
}

async fn features(call: Call) -> Answer {
    Answer(json!({
        "schemas": ["urn:ietf:params:scim:schemas:core:2.0:ServiceProviderConfig"],
        "documentationUri": format!("{}/docs/scim", call.system.base_url()),
        "patch": { "supported": true },
        "filter": { "supported": true, "maxResults": LARGEST_PAGE },
        "bulk": { "supported": false, "maxOperations": 0, "maxPayloadSize": 0 },
        "changePassword": { "supported": false },
        "sort": { "supported": false },
        "etag": { "supported": false },
        "authenticationSchemes": [{
            "type": "oauthbearertoken",
            "name": "Bearer token",
            "description": "The SCIM token from Settings → Single sign-on.",
        }],
        "meta": { "resourceType": "ServiceProviderConfig", "location": format!("{}/ServiceProviderConfig", call.base) },
    }))
}

fn resource_type(of: &Schema, base: &str) -> Value {
    json!({
        "schemas": ["urn:ietf:params:scim:schemas:core:2.0:ResourceType"],
        "id": of.name,
        "name": of.name,
        "description": of.description,
        "endpoint": of.endpoint,
        "schema": of.id,
        "meta": { "resourceType": "ResourceType", "location": format!("{base}/ResourceTypes/{}", of.name) },
    })
}

fn schema(of: &Schema, base: &str) -> Value {
    let mut attributes: Value = of.attributes.iter().map(attribute).collect();
    attributes[0]["uniqueness"] = "server".into();
    json!({
        "schemas": ["urn:ietf:params:scim:schemas:core:2.0:Schema"],
        "id": of.id,
        "name": of.name,
        "description": of.description,
        "attributes": attributes,
        "meta": { "resourceType": "Schema", "location": format!("{base}/Schemas/{}", of.id) },
    })
}

fn attribute(of: &Attribute) -> Value {
    let mut described = json!({
        "name": of.name,
        "description": of.description,
        "multiValued": matches!(of.kind, Kind::List(_)),
        "required": of.required,
        "caseExact": matches!(of.kind, Kind::Id | Kind::Reference),
        "mutability": "readWrite",
        "returned": "default",
        "uniqueness": "none",
    });
    described["type"] = Value::from(match of.kind {
        Kind::Text | Kind::Id => "string",
        Kind::Time => "dateTime",
        Kind::Boolean => "boolean",
        Kind::Reference => {
            described["referenceTypes"] = json!([USER.name]);
            "reference"
        }
        Kind::Object(parts) | Kind::List(parts) => {
            described["subAttributes"] = parts.iter().map(attribute).collect();
            "complex"
        }
    });
    described
}
