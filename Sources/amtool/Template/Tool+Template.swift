import AMConfig
import AMNotify
import AMTemplate
import AMText

extension ToolCommand {
    static var templateRender: ToolCommand {
        leaf(
            "render", "Render a text with templates and print the result.",
            flags: [
                .strings(
                    "template.glob", \.templateGlobs, help: "Template files. Can be repeated."
                )
                .required(),
                .string("template.text", \.templateText, help: "The text to render.").required(),
                .value(
                    "template.type", \.templateType, default: "text", help: "text or html.",
                    parse: FlagError.oneOf(["html", "text"])),
                .string(
                    "template.data", \.templateDataFile,
                    help: "A JSON file with the data of the templates. Default: an example."),
            ],
            action: Tool.renderTemplate)
    }
}

// `amtool template render`.
extension Tool {
    /// Source: cli/template_render.go.
    func renderTemplate() throws(ToolError) {
        let now = system.now()
        let data = try templateData(at: now)
        do {
            let loading = TemplateLoading(zones: system.zones())
            let set = try loading.load(options.templateGlobs, files: system.files) {
                system.warn($1.message(in: $0))
            }
            let engine: TemplateSet.Engine = options.templateType == "html" ? .html : .text
            let text = try set.compile(options.templateText, as: engine).render(.object(data), at: now)
            let bytes = Array(text.bytes)
            // Programs get the exact bytes that a receiver would get.
            system.out(system.isTerminal(1) ? VisibleText.shown(bytes) : bytes)
        } catch let error as TextFailure {
            throw ToolError(error.text)
        } catch let error as TemplateError {
            throw ToolError(error.message)
        } catch {
            throw ToolError(String(describing: error))
        }
    }

    /// The data of the template: from `--template.data`, or the example.
    private func templateData(at now: Timestamp) throws(ToolError) -> TemplateData {
        let path = options.templateDataFile
        do {
            let json =
                path.isEmpty ? TemplateExample.value(at: now) : try JSONValue(parsing: system.text(of: path))
            return try TemplateData(json: json, localZone: system.zones().local)
        } catch let error as ToolError {
            throw error
        } catch let error as JSONError {
            throw ToolError(error.text)
        } catch let error as TextFailure {
            throw ToolError(error.text)
        } catch {
            throw ToolError(String(describing: error))
        }
    }
}
