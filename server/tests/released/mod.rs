//! What earlier releases promised still holds: their databases open whole, and programs written against them go on
//! working. One folder a release, each with the files that it left (docs/compatibility.md).

mod accounts;
mod data;
mod interface;
mod programs;
