//! Embeds the importer's files of `models/`.

fn main() {
    let folder = quorate_model_files::folder();
    println!("cargo::rerun-if-changed={}", folder.display());
    quorate_model_files::embed(&quorate_model_files::of_importer());
}
