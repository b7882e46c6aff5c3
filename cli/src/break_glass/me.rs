//! Looks up the logged-in member.

use crate::client::{Client, Failure};
use serde::Deserialize;
use uuid::Uuid;

#[derive(Deserialize)]
struct Me {
    member: Named,
}

#[derive(Deserialize)]
struct Named {
    id: Uuid,
}

pub fn me(client: &Client) -> Result<Uuid, Failure> {
    client.get("/session", &[]).map(|me: Me| me.member.id)
}
