//! Keeps the linker from merging strings. With a string that two lazy islands share in part, the splitter would put all
//! data into the main wasm file, and the inbox would load the editor's texts and tables.

fn main() {
    println!("cargo::rerun-if-changed=build.rs");
    if std::env::var("CARGO_CFG_TARGET_ARCH").is_ok_and(|arch| arch == "wasm32") {
        println!("cargo::rustc-link-arg=-O0");
    }
}
