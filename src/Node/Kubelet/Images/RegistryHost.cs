using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using MiniKube.Machinery.Formats;
using MiniKube.Machinery.Hosting.Tls;
using MiniKube.Machinery.Portability;
using Tomlyn;
using Tomlyn.Model;
using Tomlyn.Serialization;

namespace MiniKube.Node.Kubelet.Images;

/// <summary>A registry or one of its mirrors, as configured in containerd's <c>certs.d</c> directory.</summary>
/// <param name="Url">The root of its API, without a trailing slash.</param>
public sealed record RegistryHost(Uri Url)
{
    private static readonly string[] Settings = ["capabilities", "ca", "client", "skip_verify", "header", "override_path", "dial_timeout"];

    /// <summary>The host and port as they are written, which is how containerd compares them.</summary>
    internal string Authority => Url.OriginalString.Split('/')[2];

    /// <summary>The form of <see cref="Cri.AuthConfig.ServerAddress"/> that restricts credentials to this host.</summary>
    internal string ServerAddress => "https://" + Authority;

    public IReadOnlyList<string> Capabilities { get; private init; } = ["pull", "resolve"];

    public IReadOnlyList<(string Name, string Value)> Headers { get; private init; } = [];

    public TimeSpan DialTimeout { get; private init; }

    /// <summary>Whether the administrator has named this host, in a <c>hosts.toml</c> or by the name of a folder.</summary>
    public bool IsConfigured { get; private init; }

    private IReadOnlyList<string> AuthorityFiles { get; init; } = [];

    /// <summary>The client certificate, and its key if that is in another file.</summary>
    private IReadOnlyList<string> ClientFiles { get; init; } = [];

    private bool SkipsVerification { get; init; }

    /// <summary>Returns the hosts to try for a registry, in order.</summary>
    public static IReadOnlyList<RegistryHost> For(string registry, string configFolder)
    {
        var isLocal = new Uri("https://" + registry).IsLoopback;
        var server = registry == "docker.io" ? "https://registry-1.docker.io" : (isLocal ? "http://" : "https://") + registry;
        string[] names = [registry.Replace(':', '_') + "_", registry, "_default"];
        if (names.Select(name => Path.Combine(configFolder, name)).FirstOrDefault(Directory.Exists) is not { } folder)
            return [Parse(server, [], configFolder, isConfigured: false)];
        var isConfigured = Path.GetFileName(folder) != "_default";
        var file = Path.Combine(folder, "hosts.toml");
        if (!File.Exists(file)) return [WithDockerCertificates(Parse(server, [], folder, isConfigured), folder)];
        try
        {
            var table = TomlSerializer.Deserialize<TomlTable>(File.ReadAllText(file), HostsToml.Default)!;
            var mirrors = table.Remove("host", out var hosts) ? (TomlTable)hosts : [];
            if (table.Remove("server", out var url) && url is not "") (server, isConfigured) = ((string)url, true);
            return [.. mirrors.Select(mirror => Parse(mirror.Key, (TomlTable)mirror.Value, folder, isConfigured: true)),
                Parse(server, table, folder, isConfigured)];
        }
        catch (Exception e) when (e is TomlException or InvalidCastException)
        {
            // The parser's message could quote a password.
            throw new InvalidDataException($"{file} is not valid" + (e is TomlException { Line: { } line } ? $" at line {line}" : ""));
        }
    }

    public SslClientAuthenticationOptions TlsOptions()
    {
        Func<X509Certificate2>? client = ClientFiles is [] ? null
            : () => X509Certificate2.CreateFromPemFile(ClientFiles[0], ClientFiles[^1]);
        return SkipsVerification ? ClientTls.Unverified(client) : ClientTls.Options(AuthorityFiles is [] ? null : Authorities, client);
    }

    /// <summary>Includes the system's CA certificates, because a private registry may redirect to public storage.</summary>
    private X509Certificate2Collection Authorities()
    {
        SystemAuthorities.Require();
        using var machine = new X509Store(StoreName.Root, StoreLocation.LocalMachine, OpenFlags.ReadOnly);
        var authorities = machine.Certificates;
        foreach (var file in AuthorityFiles) authorities.ImportFromPemFile(file);
        return authorities;
    }

    private static RegistryHost WithDockerCertificates(RegistryHost host, string folder) => host with
    {
        AuthorityFiles = Directory.GetFiles(folder, "*.crt"),
        ClientFiles = Directory.GetFiles(folder, "*.cert") is [var file, ..] ? [file, Path.ChangeExtension(file, "key")] : [],
    };

    private static RegistryHost Parse(string server, TomlTable table, string folder, bool isConfigured)
    {
        if (table.Keys.Except(Settings).FirstOrDefault() is { } unknown)
            throw new InvalidDataException($"{folder}/hosts.toml: the setting \"{unknown}\" is not supported");
        if (Get("client") is TomlArray { Count: > 1 })
            throw new InvalidDataException($"{folder}/hosts.toml: only one client certificate per host is supported");
        var url = (server.Contains("://", StringComparison.Ordinal) ? server : "https://" + server).TrimEnd('/');
        if ((bool?)Get("override_path") != true && !url.EndsWith("/v2", StringComparison.Ordinal)) url += "/v2";
        var host = new RegistryHost(new Uri(url))
        {
            IsConfigured = isConfigured,
            Headers = [.. from header in (TomlTable?)Get("header") ?? [] from value in Strings(header.Value) select (header.Key, value)],
            DialTimeout = GoDuration.TryParse((string?)Get("dial_timeout") ?? "30s", out var timeout) ? timeout
                : throw new InvalidDataException($"{folder}/hosts.toml: dial_timeout is not a duration"),
            AuthorityFiles = Files("ca"),
            ClientFiles = Files("client"),
            SkipsVerification = (bool?)Get("skip_verify") == true,
        };
        return Strings(Get("capabilities")) is [_, ..] capabilities ? host with { Capabilities = capabilities } : host;

        object? Get(string key) => table.TryGetValue(key, out var value) ? value : null;
        string[] Files(string key) => [.. Strings(Get(key)).Select(file => Path.Combine(folder, file))];
    }

    private static string[] Strings(object? value) => value switch
    {
        null or "" => [],
        TomlArray items => [.. items.SelectMany(Strings)],
        _ => [(string)value],
    };
}

[TomlSerializable(typeof(TomlTable))]
internal sealed partial class HostsToml : TomlSerializerContext;
