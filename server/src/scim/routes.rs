//! SCIM routes and handlers, generic over users and groups.

use axum::Router;
use axum::extract::Path;
use axum::http::{StatusCode, header};
use axum::response::{IntoResponse, Response};
use axum::routing::{get, post};
use governance::scim::{Group, User};
use serde_json::Value;
use service::Error;
use service::accounts::providers::scim::{Lookup, Resource};
use uuid::Uuid;

use super::exchange::{Answer, Body, Call, Failure};
use super::filter::Filter;
use super::patch::Patch;
use super::query::Query;
use super::resources::{Attributes, location, whole};
use super::schema::Schema;
use crate::state::AppState;

pub fn of<T: Attributes>() -> Router<AppState> {
    let (at, all) = (T::SCHEMA.endpoint, get(list::<T>).post(create::<T>));
    Router::new()
        .route(at, all.clone())
        .route(&format!("{at}/"), all)
        .route(&format!("{at}/.search"), post(search::<T>))
        .route(&format!("{at}/{{id}}"), get(show::<T>).put(replace::<T>).patch(change::<T>).delete(delete::<T>))
}

async fn list<T: Attributes>(call: Call, query: Query) -> Result<Answer, Failure> {
    let mut page = Page::default();
    page.add::<T>(&call, &query).await?;
    Ok(Answer::list(&page.resources, page.total, query.start))
}

async fn search<T: Attributes>(call: Call, Body(body): Body) -> Result<Answer, Failure> {
    list::<T>(call, Query::read(&body)?).await
}

/// Searches users, then groups.
pub async fn search_all(call: Call, Body(body): Body) -> Result<Answer, Failure> {
    let (query, mut page) = (Query::read(&body)?, Page::default());
    page.add::<User>(&call, &query).await?;
    page.add::<Group>(&call, &query).await?;
    Ok(Answer::list(&page.resources, page.total, query.start))
}

#[derive(Default)]
struct Page {
    resources: Vec<Value>,
    total: usize,
}

impl Page {
    /// Adds the matching resources of type `T` to the total, and collects the ones that fall on this page.
    async fn add<T: Attributes>(&mut self, call: &Call, query: &Query) -> Result<(), Failure> {
        let filter = query.filter.as_deref().map(|text| Filter::parse(text, T::SCHEMA)).transpose();
        let filter = filter.map_err(|says| Failure::bad("invalidFilter", t!(scim.invalid_filter, problem = says)))?;
        let lookup = filter.as_ref().and_then(|filter| indexed(filter, T::SCHEMA)).unwrap_or(Lookup::All);
        let with_members = filter.is_some() || query.wants(T::SCHEMA, "members", None);
        for resource in T::find(call, lookup, with_members).await? {
            if let Some(filter) = &filter
                && !filter.matches(&whole(&resource, &call.base)?)
            {
                continue;
            }
            self.total += 1;
            if self.total >= query.start && self.resources.len() < query.count {
                self.resources.push(answer(call, query, &resource)?.0);
            }
        }
        Ok(())
    }
}

/// Returns an indexed lookup for the filter, if possible. Providers look up each resource before they send it.
fn indexed<'a>(filter: &'a Filter, schema: &Schema) -> Option<Lookup<'a>> {
    filter.equalities().into_iter().find_map(|(name, value)| match (name, value.as_str()?) {
        ("id", text) => Some(Lookup::Id(id(text))),
        ("externalId", text) => Some(Lookup::ExternalId(text)),
        (name, text) => (name == schema.attributes[0].name).then_some(Lookup::Name(text)),
    })
}

/// Parses a resource id. An invalid id becomes the nil UUID, which matches no resource.
fn id(text: &str) -> Uuid {
    text.parse().unwrap_or_default()
}

fn answer<T: Attributes>(call: &Call, query: &Query, resource: &Resource<T>) -> Result<Answer, Failure> {
    Ok(Answer(query.select(T::SCHEMA, whole(resource, &call.base)?)))
}

async fn show<T: Attributes>(call: Call, Path(which): Path<String>, query: Query) -> Result<Answer, Failure> {
    let found = T::find(&call, Lookup::Id(id(&which)), query.wants(T::SCHEMA, "members", None)).await?;
    answer(&call, &query, found.first().ok_or(Error::NotFound(T::SCHEMA.name))?)
}

async fn create<T: Attributes>(call: Call, query: Query, Body(body): Body) -> Result<Response, Failure> {
    let created = T::read(&body)?.create(&call).await?;
    let location = [(header::LOCATION, location(&call.base, T::SCHEMA, created.id))];
    Ok((StatusCode::CREATED, location, answer(&call, &query, &created)?).into_response())
}

async fn replace<T: Attributes>(
    call: Call,
    Path(which): Path<String>,
    query: Query,
    Body(body): Body,
) -> Result<Answer, Failure> {
    let edit = |before: &T| {
        // If the body omits `active`, keep the current value.
        let mut attributes = before.write(&call.base)?;
        attributes.retain(|name, _| name == "active");
        attributes.extend(T::SCHEMA.read(&body)?);
        T::read(&attributes)
    };
    answer(&call, &query, &T::update(&call, id(&which), &edit).await?)
}

async fn change<T: Attributes>(
    call: Call,
    Path(which): Path<String>,
    query: Query,
    Body(body): Body,
) -> Result<Answer, Failure> {
    let patch = Patch::read(&body, T::SCHEMA)?;
    let edit = |before: &T| T::read(&patch.apply(before.write(&call.base)?)?);
    answer(&call, &query, &T::update(&call, id(&which), &edit).await?)
}

async fn delete<T: Attributes>(call: Call, Path(which): Path<String>) -> Result<StatusCode, Failure> {
    T::delete(&call, id(&which)).await?;
    Ok(StatusCode::NO_CONTENT)
}
