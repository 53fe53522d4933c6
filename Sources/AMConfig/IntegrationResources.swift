package import AMTemplate
package import AMText

/// What an integration is created from, each time a configuration is loaded.
package struct IntegrationResources: Sendable {
    /// Reads the files that the settings name.
    package var files: FileAccess
    /// Compiles the templates in the settings.
    package let cache: TemplateCache

    package init(files: FileAccess, cache: TemplateCache) {
        self.files = files
        self.cache = cache
    }

    package init(files: FileAccess, templates: TemplateSet) {
        self.init(files: files, cache: TemplateCache(templates))
    }

    /// The built-in templates and those of the configuration's `templates` files.
    package var templates: TemplateSet { cache.set }
}
