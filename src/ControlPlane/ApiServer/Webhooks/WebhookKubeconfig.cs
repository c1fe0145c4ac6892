using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using MiniKube.ControlPlane.ApiServer.Configuration;
using MiniKube.Machinery.Hosting.Options;
using MiniKube.Machinery.Hosting.Tls;
using static MiniKube.ControlPlane.ApiServer.Configuration.ConfigurationFile;

namespace MiniKube.ControlPlane.ApiServer.Webhooks;

/// <summary>The kubeconfig of a webhook for audit, authentication or authorization: its URL, its authority and the API server's
/// credentials. Relative paths start at the folder of the file.</summary>
internal sealed record WebhookKubeconfig
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    public string? Kind { get; init; }

    public NamedCluster[] Clusters { get => field ?? []; init; }

    public NamedUser[] Users { get => field ?? []; init; }

    public NamedContext[] Contexts { get => field ?? []; init; }

    public string CurrentContext { get => field ?? ""; init; }

    /// <summary>Output settings of kubectl. They have no effect on a webhook.</summary>
    public JsonNode? Preferences { get; init; }

    /// <exception cref="ConfigurationException">The file cannot be read, or has a mistake.</exception>
    public static ConfiguredServer Load(string flag, string path, TimeProvider time) => ConfigurationFile.Load(flag, path,
        KubeconfigJson.Default.WebhookKubeconfig, file => file.Connect(Path.GetDirectoryName(Path.GetFullPath(path))!, time));

    /// <summary>Reads the credentials for admission webhooks from a kubeconfig, which must not have clusters.</summary>
    /// <exception cref="ConfigurationException">The file cannot be read, or has a mistake.</exception>
    public static WebhookCredentials LoadCredentials(string path, TimeProvider time) => Within(path,
        () => Parse(File.ReadAllBytes(path), KubeconfigJson.Default.WebhookKubeconfig).Credentials(Path.GetDirectoryName(path)!, time));

    private WebhookCredentials Credentials(string folder, TimeProvider time)
    {
        RequireKind();
        RequireUnique(Users.Select(u => u.Name), "users");
        Require(Clusters.Length == 0, "clusters", "must be empty: a webhook configuration has the address and the authority");
        var users = Users.ToDictionary(u => u.Name, u => Within($"user \"{u.Name}\"", () =>
        {
            Require(!u.Name.Contains("://", StringComparison.Ordinal), "name", "must be a host with an optional port, not a URL");
            UserEntry user = u.User ?? new UserEntry();
            return new WebhookUser(Certificate(user, folder, time), Token(user, folder, time));
        }), StringComparer.Ordinal);
        string fallback = CurrentContext.Length > 0 ? Context().User : "";
        Require(fallback.Length == 0 || users.ContainsKey(fallback), "contexts", $"user \"{fallback}\" does not exist");
        return new WebhookCredentials(users, fallback.Length > 0 ? fallback : null);
    }

    private void RequireKind() => Require(this is { ApiVersion: null or "v1", Kind: null or "Config" }, "kind", "expected Config of v1");

    private ContextEntry Context() => Contexts.FirstOrDefault(c => c.Name == CurrentContext)?.Context
        ?? throw new ConfigurationException($"current-context: context \"{CurrentContext}\" does not exist");

    private ConfiguredServer Connect(string folder, TimeProvider time)
    {
        RequireKind();
        ContextEntry context = Context();
        ClusterEntry? cluster = Clusters.FirstOrDefault(c => c.Name == context.Cluster)?.Cluster;
        Require(cluster is not null, "contexts", $"cluster \"{context.Cluster}\" does not exist");
        UserEntry? user = context.User.Length == 0 ? new UserEntry() : Users.FirstOrDefault(u => u.Name == context.User)?.User;
        Require(user is not null, "contexts", $"user \"{context.User}\" does not exist");
        Require(Uri.TryCreate(cluster.Server, UriKind.Absolute, out Uri? url) && url.Scheme is "https" or "http"
            && url.UserInfo.Length == 0,
            "server", "must be an https or http URL without a user");
        Require(url.Scheme == "https" || user == new UserEntry(), "server", "credentials are only sent to https URLs");
        string authorities = Pem(cluster.CertificateAuthorityData, cluster.CertificateAuthority, folder);
        return new ConfiguredServer(url, authorities, Certificate(user, folder, time), time) { Token = Token(user, folder, time) };
    }

    private static string Pem(byte[]? data, string path, string folder)
    {
        string text =
            data is not null ? Encoding.UTF8.GetString(data) : path.Length > 0 ? File.ReadAllText(Path.Combine(folder, path)) : "";
        Require(text.Length > 0 || (data is null && path.Length == 0), "certificate or key", "the data is empty");
        return text;
    }

    private static Func<X509Certificate2>? Certificate(UserEntry user, string folder, TimeProvider time)
    {
        if (user is { ClientCertificate.Length: > 0, ClientKey.Length: > 0, ClientCertificateData: null, ClientKeyData: null })
        {
            var files = new ReloadingCertificate(Path.Combine(folder, user.ClientCertificate), Path.Combine(folder, user.ClientKey), time);
            return () => files.Current;
        }
        var (certificate, key) =
            (Pem(user.ClientCertificateData, user.ClientCertificate, folder), Pem(user.ClientKeyData, user.ClientKey, folder));
        if (certificate.Length + key.Length == 0) return null;
        Require(certificate.Length > 0 && key.Length > 0, "client-certificate and client-key", "must be set together");
        var pair = X509Certificate2.CreateFromPem(certificate, key);
        return () => pair;
    }

    private static Func<string>? Token(UserEntry user, string folder, TimeProvider time)
    {
        if (user.TokenFile.Length == 0) return Printable(user.Token) is { Length: > 0 } token ? () => token : null;
        var file = new TokenFile(Path.Combine(folder, user.TokenFile), time);
        return () => file.Current;
    }

    private static string Printable(string token)
    {
        Require(!token.AsSpan().Trim().ContainsAnyExceptInRange('!', '~'), "token",
            "must consist of printable ASCII characters, without spaces");
        return token.Trim();
    }

    private sealed class TokenFile(string path, TimeProvider time) : ReloadingFile<string>([path], time, null)
    {
        protected override string Read(string[] paths) => Printable(File.ReadAllText(paths[0]));
    }

    internal sealed record NamedCluster(string Name = "", ClusterEntry? Cluster = null);

    internal sealed record NamedUser(string Name = "", UserEntry? User = null);

    internal sealed record NamedContext(string Name = "", ContextEntry? Context = null);

    internal sealed record ContextEntry(string Cluster = "", string User = "");

    internal sealed record ClusterEntry(string Server = "", string CertificateAuthority = "", byte[]? CertificateAuthorityData = null);

    internal sealed record UserEntry(string ClientCertificate = "", byte[]? ClientCertificateData = null, string ClientKey = "",
        byte[]? ClientKeyData = null, string Token = "", [property: JsonPropertyName("tokenFile")] string TokenFile = "");
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.KebabCaseLower,
    UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow)]
[JsonSerializable(typeof(WebhookKubeconfig))]
internal sealed partial class KubeconfigJson : JsonSerializerContext;
