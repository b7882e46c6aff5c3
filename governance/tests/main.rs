//! The tests share one program, because each program compiles its own copy of generic code.
#![allow(clippy::disallowed_methods, reason = "calls the functions behind `ApproverPool`")]
#![allow(clippy::unwrap_used, reason = "tests may panic")]

#[cfg(feature = "cases")]
mod cases;
mod imports;
mod properties;
mod rules;
