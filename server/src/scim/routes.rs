//! SCIM routes and handlers, generic over users and groups.

use axum::Router;
use axum::extract::Path;
use axum::http::{StatusCode, header};
use axum::response::{IntoResponse, Response};
use axum::routing::{get, post};
use governance::organization::scim::{Group, User};
use serde_json::Value;
use service::Error;
use service::accounts::providers::scim::{Lookup, Resource};
use uuid::Uuid;

use super::filter::ScimFilter;
use super::patch::ScimPatch;
use super::protocol::{ScimContext, ScimError, ScimRequestBody, ScimResponse};
use super::query::ScimQuery;
use super::resources::{ResourceAttributes, render_resource, resource_url};
use super::schema::ResourceSchema;
use crate::state::AppState;

pub fn for_resource<T: ResourceAttributes>() -> Router<AppState> {
    let (endpoint, collection) = (T::SCHEMA.endpoint, get(list::<T>).post(create::<T>));
    Router::new()
        .route(endpoint, collection.clone())
        .route(&format!("{endpoint}/"), collection)
        .route(&format!("{endpoint}/.search"), post(search::<T>))
        .route(
            &format!("{endpoint}/{{id}}"),
            get(show::<T>).put(replace::<T>).patch(apply_patch::<T>).delete(delete::<T>),
        )
}

async fn list<T: ResourceAttributes>(context: ScimContext, query: ScimQuery) -> Result<ScimResponse, ScimError> {
    let mut page = ResultPage::default();
    page.add_matches::<T>(&context, &query).await?;
    Ok(ScimResponse::list(&page.resources, page.total, query.start))
}

async fn search<T: ResourceAttributes>(
    context: ScimContext,
    ScimRequestBody(body): ScimRequestBody,
) -> Result<ScimResponse, ScimError> {
    list::<T>(context, ScimQuery::parse(&body)?).await
}

/// Searches users, then groups.
pub async fn search_all(
    context: ScimContext,
    ScimRequestBody(body): ScimRequestBody,
) -> Result<ScimResponse, ScimError> {
    let (query, mut page) = (ScimQuery::parse(&body)?, ResultPage::default());
    page.add_matches::<User>(&context, &query).await?;
    page.add_matches::<Group>(&context, &query).await?;
    Ok(ScimResponse::list(&page.resources, page.total, query.start))
}

#[derive(Default)]
struct ResultPage {
    resources: Vec<Value>,
    total: usize,
}

impl ResultPage {
    /// Adds the matching resources of type `T` to the total, and collects the ones that fall on this page.
    async fn add_matches<T: ResourceAttributes>(
        &mut self,
        context: &ScimContext,
        query: &ScimQuery,
    ) -> Result<(), ScimError> {
        let filter = query.filter.as_deref().map(|text| ScimFilter::parse(text, T::SCHEMA)).transpose();
        let filter = filter
            .map_err(|message| ScimError::bad_request("invalidFilter", t!(scim.invalid_filter, problem = message)))?;
        let lookup = filter.as_ref().and_then(|filter| index_lookup(filter, T::SCHEMA)).unwrap_or(Lookup::All);
        let with_members = filter.is_some() || query.includes(T::SCHEMA, "members", None);
        for resource in T::find(context, lookup, with_members).await? {
            if let Some(filter) = &filter
                && !filter.matches(&render_resource(&resource, &context.base_url)?)
            {
                continue;
            }
            self.total += 1;
            if self.total >= query.start && self.resources.len() < query.count {
                self.resources.push(resource_response(context, query, &resource)?.0);
            }
        }
        Ok(())
    }
}

/// Returns an indexed lookup for the filter, if possible. Providers search before each write, so a scan would be slow.
fn index_lookup<'a>(filter: &'a ScimFilter, schema: &ResourceSchema) -> Option<Lookup<'a>> {
    filter.required_equalities().into_iter().find_map(|(name, value)| match (name, value.as_str()?) {
        ("id", text) => Some(Lookup::Id(parse_id(text))),
        ("externalId", text) => Some(Lookup::ExternalId(text)),
        (name, text) => (name == schema.attributes[0].name).then_some(Lookup::Name(text)),
    })
}

/// Parses a resource id. An invalid id becomes the nil UUID, which matches no resource.
fn parse_id(text: &str) -> Uuid {
    text.parse().unwrap_or_default()
}

fn resource_response<T: ResourceAttributes>(
    context: &ScimContext,
    query: &ScimQuery,
    resource: &Resource<T>,
) -> Result<ScimResponse, ScimError> {
    Ok(ScimResponse(query.select_attributes(T::SCHEMA, render_resource(resource, &context.base_url)?)))
}

async fn show<T: ResourceAttributes>(
    context: ScimContext,
    Path(id_text): Path<String>,
    query: ScimQuery,
) -> Result<ScimResponse, ScimError> {
    let found = T::find(&context, Lookup::Id(parse_id(&id_text)), query.includes(T::SCHEMA, "members", None)).await?;
    resource_response(&context, &query, found.first().ok_or(Error::NotFound(T::SCHEMA.name))?)
}

async fn create<T: ResourceAttributes>(
    context: ScimContext,
    query: ScimQuery,
    ScimRequestBody(body): ScimRequestBody,
) -> Result<Response, ScimError> {
    let created = T::from_json(&body)?.create(&context).await?;
    let location = [(header::LOCATION, resource_url(&context.base_url, T::SCHEMA, created.id))];
    Ok((StatusCode::CREATED, location, resource_response(&context, &query, &created)?).into_response())
}

async fn replace<T: ResourceAttributes>(
    context: ScimContext,
    Path(id_text): Path<String>,
    query: ScimQuery,
    ScimRequestBody(body): ScimRequestBody,
) -> Result<ScimResponse, ScimError> {
    let edit = |before: &T| {
        // If the body omits `active`, keep the current value.
        let mut attributes = before.to_json(&context.base_url)?;
        attributes.retain(|name, _| name == "active");
        attributes.extend(T::SCHEMA.normalize(&body)?);
        T::from_json(&attributes)
    };
    resource_response(&context, &query, &T::update(&context, parse_id(&id_text), &edit).await?)
}

async fn apply_patch<T: ResourceAttributes>(
    context: ScimContext,
    Path(id_text): Path<String>,
    query: ScimQuery,
    ScimRequestBody(body): ScimRequestBody,
) -> Result<ScimResponse, ScimError> {
    let patch = ScimPatch::parse(&body, T::SCHEMA)?;
    let edit = |before: &T| T::from_json(&patch.apply(before.to_json(&context.base_url)?)?);
    resource_response(&context, &query, &T::update(&context, parse_id(&id_text), &edit).await?)
}

async fn delete<T: ResourceAttributes>(
    context: ScimContext,
    Path(id_text): Path<String>,
) -> Result<StatusCode, ScimError> {
    T::delete(&context, parse_id(&id_text)).await?;
    Ok(StatusCode::NO_CONTENT)
}
