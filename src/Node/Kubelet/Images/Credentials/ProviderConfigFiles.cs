using System.Text.Json;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Formats;
using MiniKube.Machinery.Formats.Yaml;

namespace MiniKube.Node.Kubelet.Images.Credentials;

/// <summary>Reads the CredentialProviderConfig of a file, or those of a folder in the order of their names.</summary>
internal static class ProviderConfigFiles
{
    private const string V1 = "kubelet.config.k8s.io/v1";
    private const UnixFileMode Executable = UnixFileMode.UserExecute | UnixFileMode.GroupExecute | UnixFileMode.OtherExecute;

    /// <param name="programs">The folder of the providers' programs.</param>
    /// <exception cref="FormatException">The configuration cannot be used. The message has Kubernetes' words.</exception>
    public static IReadOnlyList<ProviderConfig> Load(string path, string programs)
    {
        if (!Directory.Exists(programs)) throw new FormatException($"plugin binary directory {programs} did not exist");
        var providers = FilesOf(path).SelectMany(file => Read(file, Path.GetFullPath(programs))).ToList();
        if (providers.CountBy(p => p.Name).FirstOrDefault(name => name.Value > 1).Key is { } twice)
            throw new FormatException($"duplicate provider name \"{twice}\" found in configuration file(s)");
        var field = FieldPath.Of("providers");
        var errors = providers.SelectMany(p => p.Validate(field)).Select(e => e.ToString()).Distinct().ToList();
        if (providers.Count == 0) errors.Add(FieldError.Required(field, "at least 1 item in plugins is required").ToString());
        if (errors.Count > 0)
            throw new FormatException(
                $"failed to validate credential provider config: {(errors is [var only] ? only : $"[{string.Join(", ", errors)}]")}");
        foreach (var program in providers.Select(p => p.Program))
        {
            if (!File.Exists(program)) throw new FormatException($"plugin binary executable {program} did not exist");
            if ((File.GetUnixFileMode(program) & Executable) == 0)
                throw new FormatException($"error inspecting binary executable {program}: permission denied");
        }
        return providers;
    }

    private static string[] FilesOf(string path)
    {
        if (path.Length == 0) throw new FormatException("credential provider config path is empty");
        if (File.Exists(path)) return [path];
        if (!Directory.Exists(path)) throw new FormatException($"unable to access path \"{path}\": no such file or directory");
        string[] files =
            [.. Directory.GetFiles(path).Where(f => Path.GetExtension(f) is ".json" or ".yaml" or ".yml").Order(StringComparer.Ordinal)];
        return files.Length > 0 ? files : throw new FormatException($"no configuration files found in directory \"{path}\"");
    }

    private static ProviderConfig[] Read(string file, string programs)
    {
        try
        {
            var document = JsonElement.Parse(YamlDocuments.ToJson(File.ReadAllBytes(file)));
            var header = new StrictObject(document, "");
            var (kind, version) = (header.Text("kind"), header.Text("apiVersion"));
            if (kind != "CredentialProviderConfig") throw new FormatException($"failed to decode \"{kind}\" (wrong Kind)");
            if (version is not (V1 or V1 + "beta1" or V1 + "alpha1"))
                throw new FormatException($"no kind \"{kind}\" is registered for version \"{version}\"");
            string[] fields = ["name", "apiVersion", "matchImages", "defaultCacheDuration", "args", "env"];
            return [.. new StrictObject(document, "", "kind", "apiVersion", "providers")
                .Children("providers", version == V1 ? [.. fields, "tokenAttributes"] : fields).Select(entry => Provider(entry, programs))];
        }
        catch (Exception e) when (e is FormatException or DecodeException or JsonException)
        {
            throw new FormatException($"error decoding config \"{file}\": {e.Message}", e);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new FormatException($"unable to read file \"{file}\": {e.Message}", e);
        }
    }

    private static ProviderConfig Provider(StrictObject entry, string programs) =>
        new(programs, entry.Text("name"), entry.Text("apiVersion"), entry.Texts("matchImages"))
        {
            DefaultCacheDuration = entry.Duration("defaultCacheDuration"),
            Args = entry.Texts("args"),
            Env = [.. entry.Children("env", "name", "value").Select(variable => (variable.Text("name"), variable.Text("value")))],
            Token = entry.Has("tokenAttributes") ? Token(entry) : null,
        };

    private static TokenAttributes Token(StrictObject entry)
    {
        const string audience = "serviceAccountTokenAudience", cacheType = "cacheType", needsAccount = "requireServiceAccount";
        const string required = "requiredServiceAccountAnnotationKeys", optional = "optionalServiceAccountAnnotationKeys";
        var token = entry.Child("tokenAttributes", audience, cacheType, needsAccount, required, optional);
        return new(token.Text(audience), token.Text(cacheType), token.Flag(needsAccount), token.Texts(required), token.Texts(optional));
    }
}
