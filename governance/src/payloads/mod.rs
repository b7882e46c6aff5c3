//! What a request changes: its payload, the changes and dangers in it, and its comparison with the last deployment.
//! The core sees only a digest and the dangers.

pub mod change_summary;
pub mod comparison;
pub mod danger;
#[cfg(feature = "difference")]
pub mod difference;
pub mod payload;
