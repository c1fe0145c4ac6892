using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;
using MiniKube.Machinery.Formats;
using MiniKube.Machinery.Formats.Yaml;

namespace MiniKube.Machinery.Api.KubeConfigs;

/// <summary>The content of one kubeconfig file, including members that this build does not know.</summary>
public sealed class KubeConfigDocument
{
    public const string Clusters = "clusters";
    public const string Contexts = "contexts";
    public const string Users = "users";
    public const string Current = "current-context";

    /// <summary>An empty kubeconfig.</summary>
    public KubeConfigDocument(string file)
    {
        File = file;
        foreach (var section in Sections) Root[section] = new JsonObject();
    }

    public static IReadOnlyList<string> Sections { get; } = [Clusters, Contexts, Users];

    public string File { get; }

    /// <summary>When the file was written, as it was read.</summary>
    public DateTime Written { get; private init; }

    /// <summary>As in the file, but each section is an object that has its entries by name. It may be changed.</summary>
    public JsonObject Root { get; } = [];

    /// <summary>The members of entries that are neither their name nor their content, such as a token that is indented too little.
    /// </summary>
    public List<string> StrayFields { get; } = [];

    public string? CurrentContext => Root[Current]?.ToString() is { Length: > 0 } name ? name : null;

    /// <summary>Reads YAML or JSON. The file is read once, so it may be a pipe.</summary>
    /// <exception cref="KubeConfigException">The file is absent, unreadable or malformed.</exception>
    public static KubeConfigDocument Load(string file)
    {
        try
        {
            using var stream = System.IO.File.OpenRead(file);
            using var reader = new StreamReader(stream);
            var content = YamlDocuments.ParseFirst(reader.ReadToEnd(), out _);
            var document = new KubeConfigDocument(file) { Written = System.IO.File.GetLastWriteTimeUtc(stream.SafeFileHandle) };
            if (content is not null) document.Fill(content as JsonObject ?? throw new DecodeException("it is not a kubeconfig file"));
            return document;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or DecodeException)
        {
            var reason = e is UnauthorizedAccessException
                ? Directory.Exists(file) ? "is a directory" : "permission denied"
                : e.Message.Replace("error converting YAML to JSON: ", "", StringComparison.Ordinal);
            throw new KubeConfigException($"error loading config file \"{file}\": {reason}", e);
        }
    }

    public JsonObject Section(string section) => Root[section]!.AsObject();

    /// <summary>Null if the file has no such entry.</summary>
    /// <exception cref="KubeConfigException">A member has the wrong type.</exception>
    public KubeConfigContext? Context(string name) => Entry(Contexts, name, KubeConfigJson.Default.KubeConfigContext);

    /// <summary>Null if the file has no such entry. Its paths are absolute.</summary>
    /// <exception cref="KubeConfigException">A member has the wrong type.</exception>
    public KubeConfigCluster? Cluster(string name) => Entry(Clusters, name, KubeConfigJson.Default.KubeConfigCluster) is { } cluster
        ? cluster with { CertificateAuthority = Absolute(cluster.CertificateAuthority) }
        : null;

    /// <inheritdoc cref="Cluster"/>
    public KubeConfigUser? User(string name) => Entry(Users, name, KubeConfigJson.Default.KubeConfigUser) is { } user
        ? user with
        {
            ClientCertificate = Absolute(user.ClientCertificate),
            ClientKey = Absolute(user.ClientKey),
            TokenFile = Absolute(user.TokenFile),
            Exec = user.Exec?.Command is { } command && command.Contains('/') ? user.Exec with { Command = Absolute(command) } : user.Exec,
        }
        : null;

    /// <summary>Resolves a path of this file against its folder. Null for an empty path.</summary>
    public string? Absolute(string? path) =>
        string.IsNullOrEmpty(path) ? null : Path.GetFullPath(path, Path.GetDirectoryName(Path.GetFullPath(File)) ?? "/");

    private void Fill(JsonObject content)
    {
        if (content["kind"]?.ToString() is { Length: > 0 } kind and not "Config")
            throw new DecodeException($"no kind \"{kind}\" is registered for version \"{content["apiVersion"]}\"");
        foreach (var (key, value) in content)
        {
            if (!Sections.Contains(key)) Root[key] = value?.DeepClone();
            else if (value is JsonArray entries) foreach (var entry in entries) AddEntry(key, entry);
            else if (value is not null) throw new DecodeException($"{key} must be a list");
        }
    }

    private void AddEntry(string section, JsonNode? named)
    {
        if (named is null) return;
        if (named is not JsonObject || named[section[..^1]] is not (JsonObject or null))
            throw new DecodeException($"each entry of {section} must have a name and a {section[..^1]}");
        var name = named["name"]?.ToString() ?? "";
        var stray = named.AsObject().Select(member => member.Key).Except(["name", section[..^1]]);
        StrayFields.AddRange(stray.Select(key => $"{section}[{Section(section).Count}].{key}"));
        if (!Section(section).TryAdd(name, named[section[..^1]]?.DeepClone() ?? new JsonObject()))
            throw new DecodeException($"duplicate name \"{name}\" in {section}");
    }

    private T? Entry<T>(string section, string name, JsonTypeInfo<T> type)
        where T : class
    {
        try
        {
            return Section(section)[name]?.Deserialize(type);
        }
        catch (JsonException e)
        {
            var field = e.Path?.TrimStart('$', '.');
            throw new KubeConfigException(
                $"error loading config file \"{File}\": {field} of {section[..^1]} \"{name}\" has the wrong type", e);
        }
    }
}
