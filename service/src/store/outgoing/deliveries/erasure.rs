//! Erases personal data from stored delivery bodies, and from the receivers' responses, which can echo them.

use super::{C, delivery_attempts, rows};
use crate::Error;
use crate::store::Tx;
use crate::store::entities::events::{Column as E, Entity as Events};
use crate::store::requests::search::containing;
use delivery_attempts::Column as A;
use governance::ids::OrganizationId;
use governance::reporting::erasure::Person;
use sea_orm::sea_query::Expr;
use sea_orm::{ColumnTrait, Condition, EntityTrait, QueryFilter, QuerySelect, QueryTrait};
use serde_json::Value;

/// Clears the bodies and responses that can mention a person. Call it after erasing the person from the audit log,
/// because a delivery that is sent later rebuilds its body from the log.
pub(in crate::store) async fn erase(tx: &Tx, organization: OrganizationId, person: &Person) -> Result<(), Error> {
    let events = |column: E| Events::find().select_only().column(column).filter(E::OrganizationId.eq(organization.0));
    let erased = |column: E| events(column).filter(E::Erased.is_not_null()).into_query();
    // A chat message about any event of a request or session can quote its reason and comments.
    let concerned = Condition::any()
        .add(E::Erased.is_not_null())
        .add(E::RequestId.in_subquery(erased(E::RequestId)))
        .add(E::SessionId.in_subquery(erased(E::SessionId)));
    let about_person = mentions_person(Expr::col(C::Body), person)
        .add(C::EventId.in_subquery(events(E::Id).filter(concerned).into_query()));
    let in_organization = || Condition::all().add(C::OrganizationId.eq(organization.0));
    clear_bodies(tx, in_organization().add(C::EventId.is_not_null()).add(about_person)).await?;
    clear_responses(tx, in_organization(), mentions_person(Expr::col(A::Response), person)).await
}

/// Clears the bodies of the matching deliveries, and the responses to them.
pub(in crate::store) async fn clear_bodies(tx: &Tx, deliveries: Condition) -> Result<(), Error> {
    clear_responses(tx, deliveries.clone(), Condition::all()).await?;
    rows::Entity::update_many().col_expr(C::Body, Expr::value(None::<String>)).filter(deliveries).exec(&**tx).await?;
    Ok(())
}

async fn clear_responses(tx: &Tx, deliveries: Condition, responses: Condition) -> Result<(), Error> {
    let ids = rows::Entity::find().select_only().column(C::Id).filter(deliveries).into_query();
    let cleared = delivery_attempts::Entity::update_many().col_expr(A::Response, Expr::value(""));
    cleared.filter(A::DeliveryId.in_subquery(ids)).filter(responses).exec(&**tx).await?;
    Ok(())
}

/// Matches rows whose `column` contains one of the person's names or addresses, plain or JSON-escaped.
fn mentions_person(column: Expr, person: &Person) -> Condition {
    let all = person.names.iter().chain(&person.emails).chain(&person.accounts).filter(|name| !name.is_empty());
    all.fold(Condition::any(), |any, name| {
        let quoted = Value::from(name.as_str()).to_string();
        any.add(containing(column.clone(), name)).add(containing(column.clone(), &quoted[1..quoted.len() - 1]))
    })
}
