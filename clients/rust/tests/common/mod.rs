use std::path::PathBuf;

/// Cargo builds examples before it runs all tests, into `examples` of the profile's folder. The tests are below that
/// folder, at a depth that Cargo does not guarantee.
pub fn example(name: &str) -> PathBuf {
    let test = std::env::current_exe().expect("this test's file");
    let file = format!("examples/{name}{}", std::env::consts::EXE_SUFFIX);
    let found = test.ancestors().map(|folder| folder.join(&file)).find(|example| example.is_file());
    found.unwrap_or_else(|| panic!("{file} is not built. Run: cargo build --examples"))
}
